import assert from "node:assert/strict";
import { require } from "../http/typed/servers.mjs";

export const graphql = require("graphql");

export const post = (server, body, headers = {}) => fetch(`${server.url}/api/graphql`, {
  method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...(headers.authorization === undefined && { "x-user-id": "ada" }), ...headers },
});
export const ask = async (server, query, variables, headers) => (await post(server, { query, variables }, headers)).json();

/** Of a request without errors. */
export async function data(...asked) {
  const answer = await ask(...asked);
  assert.equal(answer.errors, undefined, JSON.stringify(answer.errors));
  return answer.data;
}

export const codeOf = (answer) => answer.errors?.[0].extensions.code;

/** With all that GraphiQL, or any other tool, may ask. */
export const introspection = graphql.getIntrospectionQuery({ specifiedByUrl: true, directiveIsRepeatable: true, schemaDescription: true, inputValueDeprecation: true, oneOf: true });
export const schemaOf = async (server) => graphql.buildClientSchema(await data(server, introspection));
