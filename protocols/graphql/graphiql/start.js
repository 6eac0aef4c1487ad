// A page can give a WebSocket no header fields: each subscription gets a socket whose first message has what the editor's "Headers" say.
const url = "/api/graphql";
const socketUrl = location.origin.replace(/^http/, "ws") + url;
const fetcher = (request, options) => {
  const wsClient = graphqlWs.createClient({ url: socketUrl, connectionParams: options?.headers ?? {} });
  return GraphiQL.createFetcher({ url, wsClient, enableIncrementalDelivery: false })(request, options);
};

const defaultQuery = `# Ctrl-Space completes, Ctrl-Enter runs. /docs/graphql has an example of each operation.
# Set your credentials under "Headers": {"X-User-Id": "ada"} in auth mode dev, else {"Authorization": "Bearer …"}.
{
  eventsCursor
}
`;

ReactDOM.createRoot(document.getElementById("graphiql")).render(React.createElement(GraphiQL, { fetcher, defaultQuery, defaultEditorToolsVisibility: "headers" }));
