"""A Kubernetes cluster of one machine, inside new namespaces that end with the check.

Root there is an unused account outside, so the kubelet cannot change this machine's kernel
settings or control groups. The network has no way out.
"""

import hashlib
import json
import os
import re
import secrets
import shlex
import socket
import ssl
import struct
import subprocess
import tarfile
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

NETWORK = "10.77.0"
HOST = f"{NETWORK}.1"
SERVICE_NETWORK = "10.78.0.0/24"
API = "https://127.0.0.1:6443"
IMAGE = "docker.io/library/boxoffice:check"
CNI_PLUGINS = "/usr/lib/cni"
# Above the ranges that useradd and systemd give out.
FIRST_ACCOUNT = 1_900_000_000
ACCOUNT_MAP = f"0 {FIRST_ACCOUNT} 65536"
TIMEOUT_S = 600

started: dict[str, subprocess.Popen[bytes]] = {}


class CheckError(Exception):
    """A command failed, or a result differs from the expected one."""


def expect(holds: object, what: str) -> None:
    if not holds:
        raise CheckError(f"not true: {what}")
    print(f"ok: {what}", flush=True)


def attempt(command: str, *more: str) -> subprocess.CompletedProcess[str]:
    words = [*shlex.split(command), *more]
    return subprocess.run(words, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)


def run(command: str, *more: str) -> str:
    result = attempt(command, *more)
    if result.returncode != 0:
        raise CheckError(f"{command}:\n{result.stdout}{result.stderr}")
    return result.stdout


def start(name: str, command: str, *more: str) -> subprocess.Popen[bytes]:
    with open(f"{name}.log", "ab") as log:
        started[name] = subprocess.Popen([*shlex.split(command), *more], stdout=log, stderr=log)
    return started[name]


def wait_until(what: str, condition: Callable[[], Any]) -> Any:
    """Returns the first true result. A failed command counts as a false one."""
    deadline, problem = time.monotonic() + TIMEOUT_S, ""
    while time.monotonic() < deadline:
        for name, process in started.items():
            if process.poll():
                raise CheckError(f"{name} has failed: see {name}.log")
        try:
            if result := condition():
                expect(result, what)
                return result
        except CheckError as error:
            problem = str(error)
        time.sleep(2)
    raise CheckError(f"timed out: {what}\n{problem}")


def get(what: str) -> Any:
    return json.loads(run(f"kubectl get -o json {what}"))


def write_json(file: str, content: object) -> str:
    Path(file).write_text(json.dumps(content))
    return file


def is_isolated() -> bool:
    return Path("/proc/self/uid_map").read_text().split() == ACCOUNT_MAP.split()


def run_isolated(folder: Path, *command: str) -> int:
    """Runs a command in new namespaces, and returns its exit code."""
    os.chown(folder, FIRST_ACCOUNT, FIRST_ACCOUNT)
    hold = ["unshare", "--user", "sh", "-c", "echo; read line"]
    with subprocess.Popen(hold, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        if not (holder.stdout and holder.stdout.readline()):
            raise CheckError("this machine allows no user namespaces")
        for name in ["uid_map", "gid_map"]:
            Path(f"/proc/{holder.pid}/{name}").write_text(ACCOUNT_MAP)

        # The shell is process 1, and collects the processes that containerd leaves to it.
        enter = shlex.split(
            f"nsenter --user --target {holder.pid} setpriv --pdeathsig KILL "
            "unshare --net --uts --ipc --pid --mount-proc --kill-child sh -c '\"$@\"; exit $?' -"
        )
        # No variable may lead a program to a real cluster.
        variables = {"PATH": os.environ["PATH"], "HOME": str(folder)}
        return subprocess.call([*enter, *command], cwd=folder, env=variables)


def prepare_machine() -> None:
    Path("resolv.conf").write_text(f"nameserver {HOST}\n")
    run("mount --bind resolv.conf /etc/resolv.conf")
    for folder in ["/run", "/var/lib"]:
        run(f"mount -t tmpfs tmpfs {folder}")
    Path("log").mkdir()
    run("mount --bind log /var/log")
    socket.sethostname("machine")

    run("ip link set lo up")
    # Without a fixed hardware address, a bridge changes its own when a pod joins.
    run("ip link add pods address 02:00:00:00:00:01 type bridge")
    run(f"ip address add {HOST}/24 dev pods")
    run("ip link set pods up")
    run(f"ip route add {SERVICE_NETWORK} dev pods")


def make_certificate(file: str, names: str) -> None:
    run(
        f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={file} "
        f"-keyout {file}.key -out {file}.crt -addext subjectAltName={names}"
    )


def start_api_server() -> None:
    token = secrets.token_hex()
    Path("tokens.csv").write_text(f"{token},check,check,system:masters\n")
    make_certificate("api", "IP:127.0.0.1")
    start("etcd", "etcd --data-dir /var/lib/etcd")
    start(
        "kube-apiserver",
        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 "
        f"--advertise-address {HOST} --service-cluster-ip-range {SERVICE_NETWORK} "
        "--tls-cert-file api.crt --tls-private-key-file api.key --token-auth-file tokens.csv "
        "--service-account-key-file api.crt --service-account-signing-key-file api.key "
        "--service-account-issuer https://127.0.0.1 --authorization-mode RBAC",
    )

    config = "kubectl config"
    run(f"{config} set-cluster c --server {API} --certificate-authority api.crt")
    run(f"{config} set-credentials c --token {token}")
    run(f"{config} set-context c --cluster c --user c --namespace boxoffice")
    run(f"{config} use-context c")
    wait_until("the API server is ready", lambda: run("kubectl get --raw /readyz"))

    run("kubectl create namespace boxoffice")
    run("kubectl label namespace boxoffice pod-security.kubernetes.io/enforce=restricted")


def service_addresses(name: str) -> list[str]:
    """The address of a Service, or for a headless one those of its ready pods."""
    headers = {"authorization": "Bearer " + Path("tokens.csv").read_text().split(",")[0]}
    context = ssl.create_default_context(cafile="api.crt")

    def find(kind: str) -> Any:
        url = f"{API}/api/v1/namespaces/boxoffice/{kind}?fieldSelector=metadata.name={name}"
        request = urllib.request.Request(url, headers=headers)
        with urllib.request.urlopen(request, context=context) as answer:
            return json.load(answer)["items"]

    addresses = [service["spec"]["clusterIP"] for service in find("services")]
    if addresses != ["None"]:
        return addresses
    groups = [group for each in find("endpoints") for group in each.get("subsets", [])]
    return [pod["ip"] for group in groups for pod in group.get("addresses", [])]


def start_dns(outer_names: dict[str, str]) -> None:
    """Stands in for CoreDNS. `outer_names` has the address of each name outside the cluster."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((HOST, 53))

    def look_up(name: str) -> list[str]:
        if service := re.fullmatch(r"([\w-]+)\.boxoffice\.svc\.cluster\.local", name):
            return service_addresses(service[1])
        return [outer_names[name]] if name in outer_names else []

    def serve() -> None:
        while True:
            query, client = server.recvfrom(4096)
            labels, end = [], 12
            while length := query[end]:
                labels.append(query[end + 1 : end + 1 + length].decode().lower())
                end += 1 + length
            is_for_ipv4 = query[end + 1 : end + 3] == b"\0\1"
            addresses = look_up(".".join(labels)) if is_for_ipv4 else []

            # RFC 1035, 4.1: header, question, and A records that point to the question's name.
            header = query[:2] + struct.pack("!5H", 0x8580, 1, len(addresses), 0, 0)
            record = struct.pack("!3HIH", 0xC00C, 1, 1, 5, 4)
            records = b"".join(record + socket.inet_aton(each) for each in addresses)
            server.sendto(header + query[12 : end + 5] + records, client)

    threading.Thread(target=serve, daemon=True).start()


def write_image(programs: list[str]) -> str:
    """Packs programs with their libraries. Without a command, it serves as the pause image."""
    programs = [*programs, "/usr/bin/sleep"]
    libraries = set(re.findall(r"(/\S+) \(0x", run("ldd", *programs)))
    files = {f"usr/bin/{Path(program).name}": program for program in programs}
    files |= {file[1:]: file for file in [*libraries, "/etc/ssl/certs/ca-certificates.crt"]}
    with tarfile.open("layer.tar", "w", dereference=True) as layer:
        for name, file in files.items():
            layer.add(file, name)

    digest = hashlib.sha256(Path("layer.tar").read_bytes()).hexdigest()
    config = {
        "os": "linux",
        "architecture": run("dpkg --print-architecture").strip(),
        "config": {"Cmd": ["sleep", "infinity"], "Env": ["PATH=/usr/bin"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
    }
    manifest = {"Config": write_json("image.json", config), "Layers": ["layer.tar"]}
    write_json("manifest.json", [manifest | {"RepoTags": [IMAGE]}])
    run("tar -cf image.tar --remove-files manifest.json image.json layer.tar")
    return "image.tar"


def start_containerd(image_file: str) -> None:
    addresses = {"type": "host-local", "subnet": f"{NETWORK}.0/24"}
    bridge = {"type": "bridge", "bridge": "pods", "isDefaultGateway": True, "hairpinMode": True}
    Path("/run/cni").mkdir()
    network = {"cniVersion": "1.0.0", "name": "pods", "plugins": [bridge | {"ipam": addresses}]}
    write_json("/run/cni/pods.conflist", network)
    Path("containerd.toml").write_text(f"""
        version = 2
        root = "{Path.cwd()}/containerd"
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "{IMAGE}"
        disable_apparmor = true
        disable_cgroup = true
        restrict_oom_score_adj = true
        cni = {{ bin_dir = "{CNI_PLUGINS}", conf_dir = "/run/cni" }}
    """)
    start("containerd", "containerd --config containerd.toml")
    wait_until(run("containerd --version").strip(), lambda: run("ctr version"))
    run(f"ctr --namespace k8s.io images import {image_file}")


def start_kubelet() -> None:
    """Also starts the controllers, so no pod exists before this."""
    config = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "featureGates": {"KubeletInUserNamespace": True},
        "cgroupsPerQOS": False,
        "enforceNodeAllocatable": [],
        "failSwapOn": False,
        # A full disk of this machine must not evict pods or their image.
        "evictionHard": {"memory.available": "100Mi"},
        "imageGCHighThresholdPercent": 100,
        "clusterDNS": [HOST],
        "clusterDomain": "cluster.local",
        "volumePluginDir": "/var/lib/volume-plugins",
    }
    for program, options in {
        "kubelet": f"--config {write_json('kubelet.json', config)} --node-ip {HOST}",
        "kube-controller-manager": "--leader-elect=false --flex-volume-plugin-dir /run/plugins",
        "kube-scheduler": "--leader-elect=false",
        "kube-proxy": "--proxy-mode nftables --conntrack-max-per-core 0 "
        "--conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0",
    }.items():
        start(program, f"{program} --kubeconfig .kube/config {options}")
    ready = "kubectl wait --for condition=Ready node/machine"
    wait_until(f"the kubelet of {run('kubelet --version').strip()} is ready", lambda: run(ready))


def create_volume(name: str) -> None:
    Path(name).mkdir()
    any_machine = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    spec = {
        "capacity": {"storage": "10Gi"},
        "accessModes": ["ReadWriteOnce"],
        "local": {"path": str(Path(name).absolute())},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [any_machine]}},
    }
    volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}}
    run("kubectl create -f", write_json("volume.json", volume | {"spec": spec}))
