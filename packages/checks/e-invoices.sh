#!/bin/sh
# Checks the given XML files with the UBL schema and the rules of EN 16931. Without any, it runs
# the tests that write every kind of document, and checks their files. Needs Python.
set -eu
checks=$(cd "$(dirname "$0")" && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM

python3 -m venv "$folder/python"
"$folder/python/bin/pip" install --quiet --disable-pip-version-check factur-x==7.10 saxonche==13.1.1
if [ $# = 0 ]; then
    (cd "$checks/../.." && E_INVOICE_FOLDER=$folder cargo ops test e_invoice)
    set -- "$folder"/*.xml
fi
"$folder/python/bin/python" "$checks/e-invoices.py" "$@"
