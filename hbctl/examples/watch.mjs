// SPDX-License-Identifier: LGPL-2.1-or-later
// node watch.mjs [SERVICE]: print who is alive, and again after each change.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const words = ['-j', 'watch', ...process.argv.slice(2)];
const hb = spawn('hbctl', words, { stdio: ['ignore', 'pipe', 'inherit'] });
for await (const line of createInterface({ input: hb.stdout })) {
  const alive = JSON.parse(line).nodes.filter(n => n.alive);
  console.log(JSON.stringify(Object.fromEntries(alive.map(n => [n.node, n.addresses]))));
}
throw new Error('hbctl has ended');
