#!/usr/bin/env python3
"""Installs the Helm chart under a real kubelet, and sells tickets during a rolling upgrade.

Run it as root on Debian. It has accounts, a network, mounts and processes of its own, which end
with it. It pulls no image, answers DNS itself, and installs one region as seven pods under the
`restricted` standard. No request may fail during `helm upgrade`, `verify` must pass, and every pod
must stop with status 0.

    apt-get install containerd containernetworking-plugins nftables haproxy postgresql redis-server
    micromamba create -p /opt/checks -c conda-forge kubernetes-helm etcd \\
        kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34
    PATH=/opt/checks/bin:$(ls -dv /usr/lib/postgresql/*/bin | tail -1):$PATH
    packages/checks/helm.py target/debug/boxoffice
"""

import argparse
import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import time
import uuid
from functools import partial
from pathlib import Path
from typing import Any

import kubernetes_cluster as cluster
from kubernetes_cluster import (
    HOST,
    NETWORK,
    TIMEOUT_S,
    CheckError,
    attempt,
    expect,
    get,
    run,
    start,
    wait_until,
    write_json,
)

Manifest = dict[str, Any]

PROGRAMS = f"""
    helm kubectl kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy etcd
    containerd ctr runc {cluster.CNI_PLUGINS}/bridge nft ip haproxy initdb openssl curl
"""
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
postgres = {{ hosts = ["postgres.example"], password_file = "password", ca_file = "off" }}
redis = {{ hosts = ["redis.example"], password_file = "password", ca_file = "off" }}
dns = {{ addresses = ["{NETWORK}.80"], position = [50.1, 8.7] }}
"""
VALUES = Path("home/sites/east/values.yaml")
CHART = f"home/sites/east/chart -f {VALUES} -f own-values.json"
AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups"
# The component of each pod.
PODS = ["arbiter", "edge", "intake", "node", "node", "proxy", "proxy"]


def workloads() -> dict[str, Manifest]:
    items = get("statefulsets,deployments")["items"]
    return {item["metadata"]["name"].removeprefix("boxoffice-"): item["spec"] for item in items}


def check_install() -> None:
    cluster.make_certificate("shop", f"DNS:{SHOP}")
    run("kubectl create secret tls boxoffice-public --cert shop.crt --key shop.key")
    expect(run(f"helm lint --strict {CHART}"), "helm lint")
    expect(run(f"helm install boxoffice {CHART}"), "helm install")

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
        write_json("changed.json", {"node": {"files": changed}})
        run(f"helm upgrade boxoffice {CHART} -f changed.json --no-hooks")
        restarted = {name for name, now in workloads().items() if now != before[name]}
        expect(names and restarted == expected, f"a change of {names} restarts {sorted(expected)}")
    run("helm rollback boxoffice 1")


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
    """Buys at a node, or with the shop's name at a proxy. Repeats no failed request."""
    curl = "curl -sS --fail-with-body -m 30 --cacert shop.crt -H content-type:application/json"

    def call(path: str, *options: str) -> Any:
        return json.loads(run(f"{curl} {url}/v1/{path}", *options))

    buyer = ["-H", f"authorization: Bearer {call('session', '-d', '{}')['session']}"]
    join = json.dumps({"request_id": str(uuid.uuid4()), "quantity": 1, "tiers": ["A"]})
    joined = call("concerts/free/reservations", *buyer, "-d", join)
    reservation = f"reservations/{joined['reservation']}"

    def poll_until(status: str) -> None:
        for _ in range(60):
            time.sleep(2)
            if call(reservation, *buyer)["status"] == status:
                return
        raise CheckError(f"timed out: {reservation} is {status}")

    poll_until("held")
    call(f"{reservation}/payment", *buyer, "-X", "POST")
    poll_until("sold")


def component(pod: Manifest) -> str:
    return str(pod["metadata"]["labels"]["app.kubernetes.io/component"])


def components_with(state: str) -> list[str]:
    """The components of the pods whose container is `started`, `ready`, or has a `restartCount`."""
    return sorted(
        component(pod)
        for pod in get("pods")["items"]
        if any(container.get(state) for container in pod["status"].get("containerStatuses", []))
    )


def check_start() -> None:
    names = {name: cluster.service_addresses(service)[0] for name, service in NAMES.items()}
    cluster.start_dns(names | {"postgres.example": HOST, "redis.example": HOST})
    cluster.start_containerd(cluster.write_image(["./boxoffice", str(shutil.which("haproxy"))]))
    for number in range(sum(PODS.count(name) for name in ["arbiter", "edge", "node"])):
        cluster.create_volume(f"volume-{number}")
    cluster.start_kubelet()

    wait_until(f"{len(PODS)} restricted pods start", lambda: components_with("started") == PODS)
    wait_until("the arbiter is ready", lambda: "arbiter" in components_with("ready"))
    expect("node" not in components_with("ready"), "a node without its database is not ready")
    start_databases()
    wait_until("all pods are ready", lambda: components_with("ready") == PODS)


def check_sale() -> None:
    run("./boxoffice --home home concert create free --tier A=1000@0EUR")
    for pod in get("pods -l app.kubernetes.io/component=proxy")["items"]:
        curl = f"curl -f -m 5 --cacert shop.crt --connect-to ::{pod['status']['podIP']}:8443"
        wait_until("a proxy finds nodes", partial(run, f"{curl} https://{SHOP}/v1/concerts/free"))
    (intake,) = get("pods -l app.kubernetes.io/component=intake")["items"]
    buy_ticket(f"http://{intake['status']['podIP']}:8080")
    buy_ticket(f"https://{SHOP}")

    target = run(f"curl -o /dev/null -w %{{redirect_url}} http://{SHOP}/")
    expect(target == f"https://{SHOP}/", f"the redirect to {target} leads to the Service's port")
    expect(not components_with("restartCount"), "no container was restarted")


def check_upgrade() -> None:
    before = {pod["metadata"]["uid"] for pod in get("pods")["items"]}

    def old_pods() -> list[str]:
        pods = get("pods")["items"]
        return sorted(component(pod) for pod in pods if pod["metadata"]["uid"] in before)

    changes = ",".join(f"{name}.podAnnotations.run=second" for name in ["node", "intake", "proxy"])
    helm = start("helm", f"helm upgrade boxoffice {CHART} --set {changes}")
    deadline, purchases = time.monotonic() + TIMEOUT_S, 0
    while old_pods() != ["arbiter", "edge"] or components_with("ready") != PODS:
        if helm.poll() or time.monotonic() > deadline:
            raise CheckError(f"the upgrade did not end:\n{Path('helm.log').read_text()}")
        buy_ticket(f"https://{SHOP}")
        purchases += 1
    expect(helm.wait(TIMEOUT_S) == 0, "helm upgrade replaces nodes, intake and proxies")
    expect(purchases, f"all {purchases} purchases meanwhile succeed without a retry")

    def times(selector: str) -> list[str]:
        events = get(f"events --field-selector {selector}")["items"]
        return [event["firstTimestamp"] for event in events]

    migrated = times("involvedObject.name=boxoffice-migration,reason=Completed")
    stopped = times("involvedObject.name=boxoffice-node-1,reason=Killing")
    expect(migrated and migrated[0] <= stopped[0], "the migration ends before a node stops")
    expect(not components_with("restartCount"), "no container was restarted")
    expect(run("./boxoffice --home home verify"), "verify")


def check_stop() -> None:
    """A finalizer keeps each deleted pod, so that its exit code can be read."""
    pods = run("kubectl get pods -o name").split()
    run("kubectl patch", *pods, "-p", json.dumps({"metadata": {"finalizers": ["check/keep"]}}))
    run("kubectl delete statefulsets,deployments --all")

    def exit_codes() -> list[int]:
        states = [pod["status"]["containerStatuses"][0]["state"] for pod in get("pods")["items"]]
        return [state["terminated"]["exitCode"] for state in states if "terminated" in state]

    wait_until("all pods stop", lambda: len(exit_codes()) == len(pods))
    expect(not any(exit_codes()), "each ends with status 0 within its grace period")


def initialize() -> None:
    Path("password").touch(mode=0o600)
    Path("password").write_text(secrets.token_hex())
    Path("boxoffice.toml").write_text(INSTALLATION)
    run("./boxoffice --home home init boxoffice.toml")

    # All pods have to fit on one small machine.
    small = {"resources": {"requests": {"cpu": "50m", "memory": "128Mi"}}}
    image = {"tag": cluster.IMAGE.split(":")[1], "pullPolicy": "Never"}
    write_json("own-values.json", {"image": image, **dict.fromkeys(PODS, small)})


def check_all() -> None:
    cluster.prepare_machine()
    initialize()
    cluster.start_api_server()
    check_install()
    check_restarts()
    check_start()
    check_sale()
    check_upgrade()
    check_stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program `boxoffice`")
    program = parser.parse_args().program
    if os.geteuid() != 0 or not program.is_file():
        parser.error("run this as root, with the path of the program")
    if missing := [name for name in PROGRAMS.split() if not shutil.which(name)]:
        parser.error(f"not in PATH, or not readable for every account: {', '.join(missing)}")
    if cluster.is_isolated():
        check_all()
        return

    folder = Path(tempfile.mkdtemp(prefix="boxoffice-helm-"))
    print(f"After a failure, the logs stay in {folder}", flush=True)
    os.umask(0o022)
    folder.chmod(0o711)
    shutil.copy(program, folder / "boxoffice")
    # The accounts of the namespace may be unable to read the repository and this interpreter.
    for script in map(Path, [__file__, cluster.__file__]):
        shutil.copyfile(script, folder / script.name)
    if cluster.run_isolated(folder, "/usr/bin/python3", Path(__file__).name, "boxoffice") != 0:
        sys.exit(1)
    shutil.rmtree(folder)
    print("All checks passed.")


if __name__ == "__main__":
    try:
        main()
    except (CheckError, subprocess.TimeoutExpired) as error:
        sys.exit(str(error))
