#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""mirror.py URL: a Debian mirror on the loopback that has dropped all backports and Debian 11.

It takes all else from URL. It prints its own URL, and then each suite that somebody asks for.
"""

import http.server
import re
import sys
import urllib.error
import urllib.request


class Mirror(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        suite = re.match(r"/dists/([^/]+)/", self.path)
        if suite:
            print(suite[1], flush=True)
        if suite and re.search("backports|bullseye", suite[1]):
            self.send_error(404)
            return
        try:
            with urllib.request.urlopen(sys.argv[1] + self.path) as reply:
                body = reply.read()
        except urllib.error.HTTPError as error:
            self.send_error(error.code)
            return
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server:
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
