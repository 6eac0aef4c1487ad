// Sends one query with graphql-http's client, and prints the result.
// node graphql.mjs NODE_MODULES URL QUERY
import { createRequire } from "node:module";

const [modules, url, query] = process.argv.slice(2);
const { createClient } = createRequire(`${modules}/`)("graphql-http");

const result = await new Promise((next, error) =>
  createClient({ url, headers: { "x-user-id": "ada" } }).subscribe({ query }, { next, error, complete() {} }));
console.log(JSON.stringify(result));
