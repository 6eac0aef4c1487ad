// Writes 500 points of one series in a loop, with the client's default settings and its own times.
// Usage: node write_points.mjs URL, with the folder of the packages in NODE_MODULES.
import { createRequire } from "node:module";

const { InfluxDB, Point, currentTime } = createRequire(`${process.env.NODE_MODULES}/`)("@influxdata/influxdb-client");
// The client's first time has an arbitrary fraction of a millisecond, so it can be later than the next ones.
currentTime.nanos();
const writer = new InfluxDB({ url: process.argv[2] }).getWriteApi("plant", "sensors");
for (let level = 0; level < 500; level++) writer.writePoint(new Point("level").tag("device", "tank").floatField("value", level));
await writer.close();
