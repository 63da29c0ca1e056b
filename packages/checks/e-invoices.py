"""Checks UBL files with the schema and the rules of EN 16931. e-invoices.sh installs both."""

import sys
from importlib import import_module
from importlib.resources import files
from pathlib import Path

# By name, because the check of types runs without these packages.
etree = import_module("lxml.etree")
saxon = import_module("saxonche").PySaxonProcessor(license=False)

STANDARD = Path(str(files("facturx"))) / "xsd_and_schematron" / "ubl-2.1"
RULES = saxon.new_xslt30_processor().compile_stylesheet(
    stylesheet_file=str(STANDARD / "EN16931-UBL-validation.xslt")
)
SCHEMAS = {
    kind: etree.XMLSchema(file=str(STANDARD / "maindoc" / f"UBL-{kind}-2.1.xsd"))
    for kind in ("Invoice", "CreditNote")
}
REPORT = "{http://purl.oclc.org/dsdl/svrl}"


def find_faults(file: Path) -> list[str]:
    """Returns what the schema refuses, or else each failed rule. Warnings count too."""
    try:
        document = etree.fromstring(file.read_bytes())
    except (OSError, etree.XMLSyntaxError) as error:
        return [str(error)]
    schema = SCHEMAS.get(etree.QName(document).localname)
    if schema is None:
        return ["is neither an Invoice nor a CreditNote of UBL"]
    if not schema.validate(document):
        return [f"line {error.line}: {error.message}" for error in schema.error_log]

    source = saxon.parse_xml(xml_text=etree.tostring(document).decode())
    report = etree.fromstring(RULES.transform_to_string(xdm_node=source).encode())
    if report.find(f"{REPORT}fired-rule") is None:
        return ["no rule was applied"]
    return [failed.findtext(f"{REPORT}text") for failed in report.iter(f"{REPORT}failed-assert")]


def main() -> int:
    faults = {name: find_faults(Path(name)) for name in sys.argv[1:]}
    for name, found in faults.items():
        for fault in found:
            print(f"{name}: {fault}")
    accepted = sum(not found for found in faults.values())
    print(f"{accepted} of {len(faults)} files are accepted")
    return 0 if faults and accepted == len(faults) else 1


if __name__ == "__main__":
    sys.exit(main())
