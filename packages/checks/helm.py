#!/usr/bin/env python3
"""Installs the Helm chart at a real API server, runs its pods as processes, and sells a ticket.

Run it as root. It has a network, mounts and processes of its own, which end with it. PATH needs
helm, kubectl, kube-apiserver, etcd, PostgreSQL, Valkey or Redis, openssl, curl and ip. Pods see
this machine's /usr, which needs HAProxy.
"""

import argparse
import base64
import json
import os
import secrets
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

Manifest = dict[str, Any]

NETWORK = "10.77.0"
HOST = f"{NETWORK}.1"
SHOP = "tickets.example"
# What the seller enters in DNS, and the Service behind each name.
NAMES = {
    SHOP: "boxoffice-proxy",
    "east.internal.example": "boxoffice-region",
    "arbiter.internal.example": "boxoffice-arbiter",
}
INSTALLATION = f"""
target = "helm"
dns.zone = "{SHOP}"

[[site]]
name = "east"
region = "east"
host = "east.internal.example"
arbiter = true
arbiter_host = "arbiter.internal.example"
edge = "{NETWORK}.53"

[[region]]
name = "east"
url = "https://{SHOP}"
managed_elsewhere = true
postgres = {{ hosts = ["postgres.example"], port = 5432, password_file = "password" }}
redis = {{ hosts = ["redis.example"], port = 6379, password_file = "password" }}
dns = {{ addresses = ["{NETWORK}.80"], position = [50.1, 8.7] }}
"""
VALUES = Path("home/sites/east/values.yaml")
CHART = f"home/sites/east/chart -f {VALUES}"
AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups"


class CheckError(Exception):
    """A command failed, or a result differs from the expected one."""


def expect(holds: object, what: str) -> None:
    if not holds:
        raise CheckError(f"not true: {what}")
    print(f"ok: {what}", flush=True)


def attempt(command: str, *more: str) -> subprocess.CompletedProcess[str]:
    words = [*shlex.split(command), *more]
    return subprocess.run(words, capture_output=True, text=True, timeout=180, check=False)


def run(command: str, *more: str) -> str:
    result = attempt(command, *more)
    if result.returncode != 0:
        raise CheckError(f"{command}:\n{result.stdout}{result.stderr}")
    return result.stdout


def start(name: str, command: str, *more: str) -> subprocess.Popen[bytes]:
    with open(f"{name}.log", "ab") as log:
        return subprocess.Popen([*shlex.split(command), *more], stdout=log, stderr=log)


def wait_until(what: str, condition: Callable[[], Any]) -> Any:
    """Returns the first true result. A failed command counts as a false one."""
    deadline, problem = time.monotonic() + 120, ""
    while time.monotonic() < deadline:
        try:
            if result := condition():
                expect(result, what)
                return result
        except CheckError as error:
            problem = str(error)
        time.sleep(0.3)
    raise CheckError(f"timed out: {what}\n{problem}")


def get(what: str) -> Any:
    return json.loads(run(f"kubectl get -o json {what}"))


def workloads() -> dict[str, Manifest]:
    items = get("statefulsets,deployments")["items"]
    return {item["metadata"]["name"].removeprefix("boxoffice-"): item["spec"] for item in items}


class Pod:
    """A container as a kubelet would run it: with its own address, root folder and account."""

    count = 0
    process: subprocess.Popen[bytes]

    def __init__(self, workload: Manifest) -> None:
        Pod.count += 1
        self.labels = workload["template"]["metadata"]["labels"]
        self.spec = workload["template"]["spec"]
        (self.container,) = self.spec["containers"]
        self.name = f"{self.container['name']}-{Pod.count}"
        self.address = f"{NETWORK}.{10 + Pod.count}"
        self.root = Path(self.name)

        run(f"ip netns add {self.name}")
        run(f"ip link add {self.name} type veth peer name eth0 netns {self.name}")
        run(f"ip link set {self.name} master pods up")
        run(f"ip -n {self.name} address add {self.address}/24 dev eth0")
        run(f"ip -n {self.name} link set eth0 up")
        run(f"ip -n {self.name} link set lo up")
        self.write_root()
        self.write_volumes()

    def write_root(self) -> None:
        for folder in ["usr", "dev", "proc", "opt", "etc/ssl/certs"]:
            (self.root / folder).mkdir(parents=True)
        for folder in ["bin", "sbin", "lib", "lib64"]:
            (self.root / folder).symlink_to(f"usr/{folder}")
        os.link("boxoffice", self.root / "opt/boxoffice")
        os.link("hosts", self.root / "etc/hosts")
        (self.root / "etc/host.conf").write_text("multi on\n")
        (self.root / "etc/resolv.conf").write_text(f"nameserver {HOST}\n")
        shutil.copy("/etc/ssl/certs/ca-certificates.crt", self.root / "etc/ssl/certs")

    def write_volumes(self) -> None:
        group = self.spec["securityContext"]["fsGroup"]
        sources = {volume["name"]: volume.get("secret") for volume in self.spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            folder = self.root / mount["mountPath"].lstrip("/")
            folder.mkdir(parents=True)
            os.chown(folder, 0, group)
            folder.chmod(0o2755 if mount.get("readOnly") else 0o2775)
            if secret := sources.get(mount["name"]):
                for name, data in get(f"secret {secret['secretName']}")["data"].items():
                    (folder / name).write_bytes(base64.b64decode(data))
                    (folder / name).chmod(secret["defaultMode"])

    def execute(self, command: list[str]) -> subprocess.Popen[bytes]:
        account = self.spec["securityContext"]
        variables = [f"{each['name']}={each['value']}" for each in self.container.get("env", [])]
        script = f"""
            hostname {self.name}
            for folder in usr dev proc; do mount --rbind /$folder {self.root}/$folder; done
            exec chroot {self.root} setpriv --no-new-privs --bounding-set -all \
                --reuid {account["runAsUser"]} --regid {account["runAsGroup"]} \
                --groups {account["fsGroup"]} env -i PATH=/opt:/usr/sbin:/usr/bin "$@"
        """
        shell = f"ip netns exec {self.name} unshare --mount --uts sh -ec"
        return start(self.name, shell, script, "-", *service_variables(), *variables, *command)

    def start(self) -> None:
        self.process = self.execute(self.container["command"] + self.container.get("args", []))

    def port(self, name: str) -> int:
        ports = {port["name"]: int(port["containerPort"]) for port in self.container["ports"]}
        return ports[name]

    def passes(self, kind: str) -> bool:
        if self.process.poll() is not None:
            sys.exit(f"{self.name} has ended:\n{Path(f'{self.name}.log').read_text()}")

        probe = self.container[f"{kind}Probe"]
        if http := probe.get("httpGet"):
            url = f"{http['scheme']}://{self.address}:{self.port(http['port'])}{http['path']}"
            # A kubelet does not verify certificates either.
            return attempt(f"curl -fk -m {probe['timeoutSeconds']} {url}").returncode == 0
        with socket.socket() as client:
            client.settimeout(probe["timeoutSeconds"])
            return client.connect_ex((self.address, self.port(probe["tcpSocket"]["port"]))) == 0

    def wait_for(self, *kinds: str) -> None:
        wait_until(f"{self.name} passes {', '.join(kinds)}", lambda: all(map(self.passes, kinds)))

    def stop(self, meanwhile: Callable[[], None] = lambda: None) -> None:
        deadline = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        if lifecycle := self.container.get("lifecycle"):
            hook = self.execute(lifecycle["preStop"]["exec"]["command"])
            expect(hook.wait() == 0, f"{self.name} runs its preStop hook")
        self.process.terminate()
        meanwhile()
        code = self.process.wait(deadline - time.monotonic())
        expect(code == 0, f"{self.name} ends with status 0 within its grace period")


def service_variables() -> list[str]:
    """The chart turns these off, but servers must also start in the pods of other manifests."""
    variables = {}
    for service in get("services")["items"]:
        name, host = service["metadata"]["name"], service["spec"]["clusterIP"]
        if host == "None":
            continue
        # In reverse, because the variables without a port in their name describe the first one.
        for port in reversed(service["spec"]["ports"]):
            number, protocol = port["port"], port["protocol"].lower()
            url, link = f"{protocol}://{host}:{number}", f"{name}_port_{number}_{protocol}"
            variables[f"{name}_service_port_{port['name']}"] = number
            variables |= {f"{name}_service_host": host, f"{name}_service_port": number}
            variables |= {f"{name}_port": url, link: url, f"{link}_proto": protocol}
            variables |= {f"{link}_port": number, f"{link}_addr": host}
    return [f"{name.upper().replace('-', '_')}={value}" for name, value in variables.items()]


def publish(pods: list[Pod], *, ready: bool = True) -> None:
    """Stands in for DNS and kube-proxy: a Service's names lead to the pods that it selects."""
    lines = ["127.0.0.1 localhost", f"{HOST} postgres.example redis.example"]
    for service in get("services -l app.kubernetes.io/name=boxoffice")["items"]:
        if service["spec"]["clusterIP"] == "None" and not ready:
            continue
        name, selector = service["metadata"]["name"], service["spec"]["selector"]
        names = " ".join([name, *(alias for alias, target in NAMES.items() if target == name)])
        selected = [pod for pod in pods if selector.items() <= pod.labels.items()]
        lines += [f"{pod.address} {names}" for pod in selected]
    Path("hosts").write_text("\n".join(lines) + "\n")


def make_network() -> None:
    Path("hosts").write_text("127.0.0.1 localhost\n")
    run("mount --bind hosts /etc/hosts")
    run("mount -t tmpfs tmpfs /run")
    run("ip link set lo up")
    # Without a fixed hardware address, a bridge changes its own when a pod joins.
    run("ip link add pods address 02:00:00:00:00:01 type bridge")
    run(f"ip address add {HOST}/24 dev pods")
    run("ip link set pods up")
    threading.Thread(target=answer_dns, daemon=True).start()


def answer_dns() -> None:
    """Answers without records. Otherwise each lookup would wait for an IPv6 address."""
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind((HOST, 53))
        while True:
            query, client = server.recvfrom(4096)
            server.sendto(query[:2] + b"\x85\x80" + query[4:], client)


def make_certificate(file: str, names: str) -> None:
    run(
        f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={file} -keyout {file}.key "
        f"-out {file}.crt -addext subjectAltName={names}"
    )


def start_api_server() -> None:
    token = secrets.token_hex()
    Path("tokens.csv").write_text(f"{token},check,check,system:masters\n")
    make_certificate("api", "IP:127.0.0.1")
    start("etcd", "etcd --data-dir etcd")
    start(
        "kube-apiserver",
        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 "
        f"--advertise-address {HOST} --service-cluster-ip-range 10.78.0.0/24 "
        "--tls-cert-file api.crt --tls-private-key-file api.key --token-auth-file tokens.csv "
        "--service-account-key-file api.key --service-account-signing-key-file api.key "
        "--service-account-issuer https://127.0.0.1 --authorization-mode RBAC",
    )

    config = "kubectl config"
    run(f"{config} set-cluster c --server https://127.0.0.1:6443 --certificate-authority api.crt")
    run(f"{config} set-credentials c --token {token}")
    run(f"{config} set-context c --cluster c --user c --namespace boxoffice")
    run(f"{config} use-context c")
    wait_until("the API server is ready", lambda: run("kubectl get --raw /readyz"))

    run("kubectl create namespace boxoffice")
    run("kubectl label namespace boxoffice pod-security.kubernetes.io/enforce=restricted")
    run("kubectl create serviceaccount default")


def check_admission(name: str, workload: Manifest) -> None:
    spec = workload["template"]["spec"]
    claims = [claim["metadata"]["name"] for claim in workload.get("volumeClaimTemplates", [])]
    volumes = [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in claims]
    spec = spec | {"volumes": spec["volumes"] + volumes}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec}
    Path("pod.json").write_text(json.dumps(pod))
    expect(run("kubectl create --dry-run=server -f pod.json"), f"{name} is a restricted pod")


def check_install() -> None:
    make_certificate("shop", f"DNS:{SHOP}")
    run("kubectl create secret tls boxoffice-public --cert shop.crt --key shop.key")
    expect(run(f"helm lint --strict {CHART}"), "helm lint")
    expect(run(f"helm install boxoffice {CHART}"), "helm install")
    for name, workload in workloads().items():
        check_admission(name, workload)

    public = {
        service["metadata"]["name"]: service["spec"]["externalTrafficPolicy"]
        for service in get("services")["items"]
        if service["spec"]["type"] != "ClusterIP"
    }
    expected = {"boxoffice-proxy": "Local", "boxoffice-dns": "Local"}
    expect(public == expected, "only the shop and DNS are public, and they see clients' addresses")

    for key, value in [("node.replicas", 0), ("proxy.replcas", 3), ("intake.minReplicas", 99)]:
        result = attempt(f"helm upgrade boxoffice {CHART} --no-hooks --set {key}={value}")
        expect(result.returncode and key.split(".")[1] in result.stderr, f"refused: {key}={value}")


def check_restarts() -> None:
    files, before = json.loads(VALUES.read_text())["node"]["files"], workloads()
    keys = [name for name, text in files.items() if "PRIVATE KEY" in text or "key-ring" in name]
    for names, expected in [
        (keys, set()),
        (["config.toml"], {"node", "intake"}),
        ([name for name in files if "token" in name], {"node", "intake"}),
    ]:
        changed = {name: files[name] + "\n" for name in names}
        Path("changed.json").write_text(json.dumps({"node": {"files": changed}}))
        run(f"helm upgrade boxoffice {CHART} -f changed.json --no-hooks")
        restarted = {name for name, now in workloads().items() if now != before[name]}
        expect(names and restarted == expected, f"a change of {names} restarts {sorted(expected)}")
    run("helm rollback boxoffice 1")


def check_migration() -> None:
    """Upgrades with the hook. No controller runs, so this runs the job and reports its end."""
    helm = start("helm", f"helm upgrade boxoffice {CHART} --set intake.minReplicas=5")
    job = wait_until("an upgrade creates the job", lambda: get("job boxoffice-migration"))
    check_admission("migration", job["spec"])
    pod = Pod(job["spec"])
    pod.start()
    expect(pod.process.wait(120) == 0, "the migration succeeds")
    expect(get("hpa boxoffice-intake")["spec"]["minReplicas"] == 1, "the upgrade waits for it")

    now = job["metadata"]["creationTimestamp"]
    conditions = [{"type": kind, "status": "True"} for kind in ["SuccessCriteriaMet", "Complete"]]
    status = {"startTime": now, "completionTime": now, "succeeded": 1, "conditions": conditions}
    patch = json.dumps({"status": status})
    run("kubectl patch job boxoffice-migration --subresource status --type merge -p", patch)
    expect(helm.wait(120) == 0, "helm upgrade")
    expect(get("hpa boxoffice-intake")["spec"]["minReplicas"] == 5, "the new value is in effect")


def start_databases() -> None:
    for folder in ["postgres", "redis"]:
        Path(folder).mkdir(mode=0o700)
        os.chown(folder, 65534, 65534)
    password = Path("password").read_text()
    run(f"{AS_NOBODY} initdb -D postgres -U postgres -E UTF8 --no-sync")
    rules = "local all all trust\nhost all all samenet scram-sha-256\n"
    Path("postgres/pg_hba.conf").write_text(rules)
    start("postgres", f"{AS_NOBODY} postgres -D postgres -h '' -k /run")
    psql = "psql -h /run -U postgres -c"
    wait_until(run("postgres --version").strip(), lambda: run(psql, "SELECT 1"))
    run(psql, f"CREATE ROLE boxoffice LOGIN PASSWORD '{password}'")
    run(psql, "CREATE DATABASE boxoffice OWNER boxoffice")
    # Nodes are waiting already, and must not connect before their role exists.
    run(f"{AS_NOBODY} pg_ctl -D postgres stop")
    start("postgres", f"{AS_NOBODY} postgres -D postgres -h {HOST} -k /run -N 200")

    redis = shutil.which("valkey-server") or "redis-server"
    print(run(f"{redis} --version"), end="")
    start(
        "redis",
        f"{AS_NOBODY} {redis} --bind {HOST} --dir redis --requirepass {password} "
        "--appendonly yes --appendfsync always",
    )


def buy_ticket(url: str) -> None:
    """Buys at a node, or with the shop's name at a proxy."""
    curl = "curl -sS --fail-with-body -m 5 --cacert shop.crt -H content-type:application/json"

    def call(path: str, *options: str) -> Any:
        return json.loads(run(f"{curl} {url}/v1/{path}", *options))

    session = wait_until(f"a session at {url}", lambda: call("session", "-d", "{}"))["session"]
    buyer = ["-H", f"authorization: Bearer {session}"]
    join = json.dumps({"request_id": str(uuid.uuid4()), "quantity": 1, "tiers": ["A"]})
    joined = wait_until("a join", lambda: call("concerts/free/reservations", *buyer, "-d", join))
    reservation = f"reservations/{joined['reservation']}"
    wait_until("a hold", lambda: call(reservation, *buyer)["status"] == "held")
    call(f"{reservation}/payment", *buyer, "-X", "POST")
    wait_until("a sold ticket", lambda: call(reservation, *buyer)["status"] == "sold")


def check_pods() -> None:
    specs = workloads()
    pods = [Pod(specs[name]) for name in ["node", "proxy", "edge", "intake", "node", "arbiter"]]
    node, proxy, _, intake, *_ = pods
    publish(pods, ready=False)
    for pod in pods:
        pod.start()
        pod.wait_for("startup", "liveness")
    expect(not node.passes("readiness"), "a node without its database is not ready")

    start_databases()
    for pod in pods:
        pod.wait_for("liveness", "readiness")
    publish(pods)

    shop = f"https://{SHOP}:{proxy.port('https')}"
    run("./boxoffice --home home concert create free --tier A=100@0EUR")
    buy_ticket(shop)
    buy_ticket(f"http://{intake.address}:{intake.port('public')}")
    run("./boxoffice --home home verify")
    check_migration()

    def serve_while_stopping() -> None:
        wait_until("a stopping node is not ready", lambda: not node.passes("readiness"))
        url = f"http://{node.address}:{node.port('public')}/v1/concerts/free"
        expect(run(f"curl -fsS {url}"), "it still serves requests")

    node.stop(serve_while_stopping)
    publish(pods[1:])
    buy_ticket(shop)

    mapped = f"--connect-to :80::{proxy.port('http')}"
    target = run(f"curl -o /dev/null -w %{{redirect_url}} {mapped} http://{SHOP}/")
    expect(target == f"https://{SHOP}/", f"the redirect to {target} leads to the Service's port")
    for pod in pods[1:]:
        pod.stop()


def initialize() -> None:
    Path("password").touch(mode=0o600)
    Path("password").write_text(secrets.token_hex())
    Path("boxoffice.toml").write_text(INSTALLATION)
    run("./boxoffice --home home init boxoffice.toml")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program `boxoffice`")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if os.geteuid() != 0 or not arguments.program.is_file():
        parser.error("run this as root, with the path of the program")
    if not (arguments.isolated and os.getpid() == 1):
        unshare = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
        command = [*unshare, sys.executable, *sys.argv, "--isolated"]
        # No variable may lead a program to a real cluster.
        os.execvpe("unshare", command, {"PATH": os.environ["PATH"]})

    folder = Path(tempfile.mkdtemp(prefix="boxoffice-helm-"))
    print(f"After a failure, the logs stay in {folder}", flush=True)
    os.umask(0o022)
    folder.chmod(0o711)
    shutil.copy(arguments.program, folder / "boxoffice")
    os.chdir(folder)
    os.environ["HOME"] = str(folder)

    try:
        make_network()
        initialize()
        start_api_server()
        check_install()
        check_restarts()
        check_pods()
    except (CheckError, subprocess.TimeoutExpired) as error:
        sys.exit(str(error))
    shutil.rmtree(folder, ignore_errors=True)
    print("All checks passed.")


if __name__ == "__main__":
    main()
