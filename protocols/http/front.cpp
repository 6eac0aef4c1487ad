#include "protocols/http/front.hpp"

#include <algorithm>

#include "protocols/http/core/problem.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/http/origin.hpp"
#include "protocols/http/packed_body.hpp"

namespace bv::http {
namespace {

constexpr std::string_view problem_type = "application/problem+json";
constexpr std::string_view every_method = "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS";
constexpr std::string_view preflight_fields =
    "Accept, Authorization, Content-Encoding, Content-Type, Idempotency-Key, If-Match, If-None-Match, Last-Event-ID, "
    "Prefer, "
    "X-Requested-With, "
    "X-User-Id, X-Correlation-Id, traceparent";
constexpr std::string_view preflight_age_s = "600";

response with_allow(response answer, std::string_view allowed) {
  answer.add("Allow", allowed);
  return answer;
}

}  // namespace

front::front(const route_table& routes, const std::vector<std::string>& allowed_origins, const limits& bounds,
             const edge::credentials& callers)
    : routes_(routes), callers_(callers), body_size_bytes_max_(bounds.body_size_bytes_max) {
  for (const auto& one : allowed_origins) allowed_origins_.push_back(as_browsers_write(one));
}

result<void> front::identify(const request& asked, reply_context& into) const {
  BV_TRY(read_trace(asked, into.from));
  BV_ASSIGN(const auto shown, credential_of(asked, "http"));
  BV_ASSIGN(into.who, callers_.identify(shown));
  return {};
}

std::string front::allowed_origin(const request& asked) const {
  const auto origin = asked.headers.get("Origin");
  if (origin.empty() || allowed_origins_.empty()) return {};
  for (const auto& one : allowed_origins_)
    if (one == origin || one == "*") return one;
  return {};
}

/// OPTIONS: what may be done here, and for a browser's preflight whether its page may do it.
void front::describe(const request& asked, const route_table::node& there, const reply& answer) const {
  response described;
  described.status = 204;
  const auto allowed = there.allowed();
  described.add("Allow", allowed);
  if (asked.headers.find("Access-Control-Request-Method") && !allowed_origin(asked).empty()) {
    described.add("Access-Control-Allow-Methods", allowed);
    // Libraries add fields of their own, as for tracing. The origin is what is allowed or not:
    // a page can send nothing that it does not know itself, because there are no cookies.
    auto fields = std::string(preflight_fields);
    if (const auto more = asked.headers.joined("Access-Control-Request-Headers"); !more.empty())
      (fields += ", ") += more;
    described.add("Access-Control-Allow-Headers", fields);
    described.add("Access-Control-Max-Age", preflight_age_s);
  }
  answer.send(std::move(described));
}

bool front::is_probe(const request& asked) const {
  const auto path = asked.where.path();
  return path == "/healthz" || path == "/readyz" || path == "/metrics";
}

void front::on_request(const request& asked, responder to) {
  auto about = std::make_shared<reply_context>();
  const auto identified = identify(asked, *about);
  to.known_as(about->from.correlation);
  about->accepts_gzip = accepts_gzip(asked.headers.get("Accept-Encoding"));
  about->allowed_origin = allowed_origin(asked);
  const reply answer(std::move(to), std::move(about));
  if (!identified) return answer.fail(identified.error());

  if (asked.where.path() == "*" && asked.verb == method::options) {
    response all;
    all.status = 204;
    return answer.send(with_allow(std::move(all), every_method));
  }
  if (asked.verb == method::other)
    return answer.fail(
        501, {error_kind::invalid, "unknown_method", "no route has the method " + std::string(asked.method_name), {}});
  std::vector<std::string_view> values;
  const auto* there = routes_.find(asked.where.segments(), values);
  if (!there)
    return answer.fail(
        {error_kind::not_found,
         "no_such_route",
         "there is nothing at " + std::string(asked.where.path()) + "; /openapi.json lists what there is",
         {}});
  if (asked.verb == method::options) return describe(asked, *there, answer);

  const auto* endpoint = there->find(asked.verb);
  if (!endpoint) {
    const error why{error_kind::invalid,
                    "method_not_allowed",
                    std::string(asked.method_name) + " is not among " + there->allowed(),
                    {}};
    return answer.send(with_allow(problem(405, why, answer.from().correlation), there->allowed()));
  }
  const auto accept = asked.headers.joined("Accept");
  if (!endpoint->media_type().empty() && !accepts(accept, endpoint->media_type()) && !accepts(accept, problem_type))
    return answer.fail(
        406, {error_kind::invalid, "not_acceptable", "the answer is " + std::string(endpoint->media_type()), "Accept"});
  // `DELETE /api/cart/`, or an id that a client has lost? Only reading and adding are done all the same.
  if (asked.verb == method::remove && asked.where.segments().back().empty())
    return answer.fail({error_kind::not_found,
                        "no_such_route",
                        "a DELETE of a path that ends with '/' names nothing; an id may be missing",
                        {}});
  if (content_coding(asked).empty()) return endpoint->serve({asked, values, answer});
  serve_unpacked(*endpoint, {asked, values, answer});
}

void front::serve_unpacked(const endpoint& what, const call& packed) const {
  unpacked_request unpacked;
  if (const auto done = unpacked.unpack(packed.asked, body_size_bytes_max_); !done) {
    if (done.error().code != "unsupported_content_encoding") return packed.answer.fail(done.error());
    auto refused = problem(415, done.error(), packed.answer.from().correlation);
    return packed.answer.send(std::move(refused.add("Accept-Encoding", "gzip")));
  }
  what.serve({unpacked.plain(), packed.values, packed.answer});
}

}  // namespace bv::http
