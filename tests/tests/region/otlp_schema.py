"""Reads a JSON list of OTLP requests from the file in the first argument, checks them against the
official schema, and prints the number of their spans. Unknown fields and wrong types are errors."""

import base64
import json
import sys

from google.protobuf.json_format import ParseDict
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span


def ids_to_base64(fields):
    """OTLP writes ids in hexadecimal, where protocol buffers expect base64."""
    for name in fields.keys() & {"traceId", "spanId", "parentSpanId"}:
        fields[name] = base64.b64encode(bytes.fromhex(fields[name])).decode()
    return fields


count = 0
with open(sys.argv[1]) as file:
    bodies = json.load(file, object_hook=ids_to_base64)
for body in bodies:
    for resource in ParseDict(body, ExportTraceServiceRequest()).resource_spans:
        assert "service.name" in [pair.key for pair in resource.resource.attributes], resource
        for span in (span for scope in resource.scope_spans for span in scope.spans):
            assert (len(span.trace_id), len(span.span_id)) == (16, 8), span
            assert len(span.parent_span_id) in (0, 8), span
            assert span.kind in (Span.SPAN_KIND_SERVER, Span.SPAN_KIND_INTERNAL), span
            assert 10**18 < span.start_time_unix_nano <= span.end_time_unix_nano, span
            assert all(pair.value.WhichOneof("value") for pair in span.attributes), span
            count += 1
print(count)
