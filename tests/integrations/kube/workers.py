# SPDX-License-Identifier: GPL-2.0
#
# A real kubelet with containerd and runc for each node, as units of systemd. The folder RUNTIME
# has Debian's packages. The nodes share a kernel, so each has its own cgroup for pods.

import hashlib
import io
import json
import os
import pathlib
import shutil
import subprocess
import tarfile

from crowd import batch, write
from nodes import check, wait_for
from plane import IMAGE, SHARED

RUNTIME = os.environ.get("RUNTIME", "")
# The kernel of the guest has no controllers for cgroups, so containers get no limits.
RUNC = f"""#!/bin/bash
for word; do
    if [[ $last == --bundle ]]; then
        spec=$(gojq 'del(.linux.resources)' "$word/config.json")
        echo "$spec" > "$word/config.json"
    fi
    last=$word
done
exec {RUNTIME}/usr/sbin/runc --rootless=true "$@"
"""
# What containerd keeps in /run ends with it, as after a loss of power.
CONTAINERD = """
for folder in /run/containerd /run/netns; do
    mkdir -p $folder
    mount -t tmpfs tmpfs $folder
done
mount --make-rshared /
exec containerd --config containerd.toml
"""
# The pods of a node see the files that its containerd sees.
SYSTEM = """
mount --make-private /
for folder in /usr/bin /usr/libexec /usr/lib/gcc /usr/lib/x86_64-linux-gnu; do
    mount -t overlay -o "lowerdir=$system$folder:$folder" overlay $folder
done
"""
# The kubelet demands a clock speed and the settings of keyrings, which this kernel lacks. Without
# controllers, it can make the cgroups of its classes of pods, but fails if they exist. If a fence
# interrupts the start of a container, runc can leave a process there that waits for that start.
KUBELET = """
for pid in $(find "/sys/fs/cgroup/${PWD##*/}" -name cgroup.procs -exec cat {} +); do
    ! grep -qxF 'runc:[2:INIT]' "/proc/$pid/comm" || kill -KILL "$pid" || :
done
find "/sys/fs/cgroup/${PWD##*/}/kubepods" -mindepth 1 -type d -delete || :
mkdir -p sys/keys sys/random
echo 0 | tee sys/panic sys/panic_on_oops sys/keys/root_max{keys,bytes} > /dev/null
cat /proc/sys/kernel/random/boot_id > sys/random/boot_id
cat /proc/sys/kernel/pid_max > sys/pid_max
cat /proc/sys/kernel/threads-max > sys/threads-max
printf '%s\\t: %s\\n' processor 0 'cpu MHz' 2000.000 'core id' 0 'physical id' 0 > cpuinfo
mount --bind sys /proc/sys/kernel
mount --bind cpuinfo /proc/cpuinfo
mount -t tmpfs tmpfs /var/lib
mount -t tmpfs tmpfs /var/log
exec kubelet --config kubelet.json --root-dir "$PWD/kubelet" "$@"
"""


def tar_of(files):
    """Each file is bytes, or the target of a link."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for path, data in files.items():
            info = tarfile.TarInfo(path)
            info.mode = 0o755
            if isinstance(data, str):
                info.type, info.linkname = tarfile.SYMTYPE, data
                archive.addfile(info)
            else:
                info.size = len(data)
                archive.addfile(info, io.BytesIO(data))
    return out.getvalue()


def image():
    """Debian's static busybox, so that no registry is needed"""
    layer = tar_of({"bin/busybox": pathlib.Path(RUNTIME, "bin/busybox").read_bytes(),
                    **{f"bin/{name}": "busybox" for name in ("sh", "sleep", "nc")}})
    config = {"architecture": "amd64", "os": "linux",
              "config": {"Cmd": ["/bin/sleep", "1000000"], "Env": ["PATH=/bin"]},
              "rootfs": {"type": "layers",
                         "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}
    manifest = [{"Config": "config.json", "RepoTags": [IMAGE], "Layers": ["layer.tar"]}]
    return tar_of({"layer.tar": layer, "config.json": json.dumps(config).encode(),
                   "manifest.json": json.dumps(manifest).encode()})


class Worker:
    def __init__(self, cluster, node, waits=True, system=None):
        """With `waits`, the kubelet has the drop-in for MovePods. The folder `system` has programs
        and libraries that replace those of this machine."""
        self.cluster, self.node = cluster, node
        self.home = f"{cluster.folder}/{node.name}"
        self.units = (f"containerd-{node.name}", f"kubelet-{node.name}")
        self.configure(f"10.8.{node.name[1:]}.0/24")
        self.unit_write(self.units[0], (f"system={system}{SYSTEM}" if system else "") + CONTAINERD)
        self.unit_write(self.units[1], KUBELET, f"--kubeconfig {cluster.api.admin} "
                        f"--hostname-override {node.name} --node-ip {node.address}")
        drop_ins = f"/etc/systemd/system/{self.units[1]}.service.d"
        os.makedirs(drop_ins)
        if waits:
            shutil.copy(f"{SHARED}/hb-kube.conf", drop_ins)
        # containerd has to see the volumes that the kubelet mounts.
        volumes = f"{self.home}/kubelet"
        os.makedirs(volumes)
        check("mount", cluster.on_n1("mount", "--bind", "--make-shared", volumes, volumes), (0, ""))
        cluster.systemctl("start", self.units[0])
        wait_for("containerd", lambda: os.path.exists(f"{self.home}/cri.sock"))
        pathlib.Path(f"{self.home}/image.tar").write_bytes(image())
        self.load(f"{self.home}/image.tar")

    def load(self, archive):
        subprocess.run((f"{RUNTIME}/usr/bin/ctr", "-a", f"{self.home}/cri.sock", "-n", "k8s.io",
                        "images", "import", archive), check=True, stdout=subprocess.DEVNULL)

    def configure(self, subnet):
        home, name = self.home, self.node.name
        os.makedirs(f"{home}/cni")
        os.makedirs(f"/sys/fs/cgroup/{name}", exist_ok=True)
        batch(self.cluster.switch, "ip", [f"route add {subnet} via {self.node.address} dev {name}"])
        write(f"{home}/runc", RUNC)
        os.chmod(f"{home}/runc", 0o755)
        write(f"{home}/cni/10.conflist", json.dumps({
            "cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {
                "type": "host-local", "subnet": subnet, "dataDir": "/run/containerd/addresses",
                "routes": [{"dst": "0.0.0.0/0"}]}}]}))
        write(f"{home}/containerd.toml", f"""version = 2
root = "{home}/containerd"
grpc.address = "{home}/cri.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{IMAGE}"
disable_apparmor = true
cni.bin_dir = "{RUNTIME}/usr/lib/cni"
cni.conf_dir = "{home}/cni"
containerd.runtimes.runc.runtime_type = "io.containerd.runc.v2"
containerd.runtimes.runc.options.BinaryName = "{home}/runc"
""")
        write(f"{home}/kubelet.json", json.dumps({
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "containerRuntimeEndpoint": f"unix://{home}/cri.sock", "cgroupRoot": f"/{name}",
            "podLogsDir": f"{home}/logs", "failSwapOn": False, "enableServer": False,
            "healthzPort": 0, "resolvConf": "", "makeIPTablesUtilChains": False,
            "localStorageCapacityIsolation": False, "enforceNodeAllocatable": [],
            "evictionHard": {"memory.available": "1Mi"}}))

    def unit_write(self, unit, script, words=""):
        """As in the units of kubeadm, a kubelet that ends starts again."""
        write(f"{self.home}/{unit}.sh", script)
        self.cluster.systemd.write(f"{unit}.service", f"""[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/usr/bin/unshare --mount --propagation unchanged bash -e {unit}.sh {words}
Restart=always
RestartSec=2
WorkingDirectory={self.home}
NetworkNamespacePath=/run/netns/{self.node.space}
Environment=GOGC=400 PATH={RUNTIME}/usr/bin:{os.environ["PATH"]}
StandardOutput=append:{self.home}/{unit}.log
""")

    def power_on(self):
        self.cluster.systemctl("start", "--no-block", *self.units)

    def power_off(self):
        write(f"/sys/fs/cgroup/{self.node.name}/cgroup.kill", "1")
        # "systemctl kill" reads the list of processes, and sometimes fails there with EIO.
        for unit in self.units:
            cgroup = self.cluster.systemctl("show", "--value", "-p", "ControlGroup", unit).strip()
            write(f"/sys/fs/cgroup{cgroup}/cgroup.kill", "1")
        self.cluster.systemctl("stop", *self.units)
        write(f"/sys/fs/cgroup/{self.node.name}/cgroup.kill", "1")

    def said(self):
        return "".join(path.read_text(errors="replace")[-3000:]
                       for path in pathlib.Path(self.home).glob("*.log"))
