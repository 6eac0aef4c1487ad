# The request and the response of a saga's call to an HTTP service. Both are stored in the saga's history, so neither
# holds the service's base URL or credentials. sagas/engine/http/http_call.hpp has their limits.
@0xb1e7c0a1d5f06141;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::sagas::wire");

struct HttpHeader {
  name @0 :Text;
  value @1 :Text;
}

struct HttpRequest {
  method @0 :Text $Bv.doc("GET, POST, PUT, PATCH or DELETE.");
  path @1 :Text $Bv.doc("Relative to the service's base URL. Starts with a slash, includes the query, and is percent-encoded.");
  headers @2 :List(HttpHeader);
  body @3 :Data $Bv.doc("Sent as application/json, unless the headers have a Content-Type.");
}

struct HttpResponse {
  status @0 :UInt16;
  headers @1 :List(HttpHeader) $Bv.doc("Names are in lowercase. Cookies and connection headers are omitted.");
  body @2 :Data;
}
