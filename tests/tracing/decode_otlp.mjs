// Reads one base64 ExportTraceServiceRequest per line, decodes it with OpenTelemetry's schema, and prints it as JSON.
// node decode_otlp.mjs NODE_MODULES
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const schema = createRequire(`${process.argv[2]}/`)("@opentelemetry/otlp-transformer/build/src/generated/root.js");
const Request = schema.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;

for (const line of readFileSync(0, "utf8").split("\n").filter(Boolean)) {
  const body = Buffer.from(line, "base64");
  const request = Request.decode(body);
  // The decoder skips unknown fields, which would then be missing here.
  if (!body.equals(Request.encode(request).finish())) throw new Error("the schema encodes this request differently");
  console.log(JSON.stringify(Request.toObject(request, { longs: String, enums: String, bytes: String })));
}
