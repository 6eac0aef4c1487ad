#include "protocols/http/reply.hpp"

#include <array>

#include "base/trace_context.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/http/packing/gzip.hpp"

namespace bv::http {
namespace {

constexpr std::size_t gzip_size_bytes_min = 1024;  // below, the packet count stays the same

constexpr std::string_view exposed_fields =
    "Bv-Consistency, Bv-Leader, ETag, Location, Retry-After, Idempotent-Replayed, Preference-Applied, "
    "WWW-Authenticate, "
    "X-Correlation-Id, traceparent, RateLimit, RateLimit-Policy";

/// draft-ietf-httpapi-ratelimit-headers: `t` is the time until there is more, not until there is all.
void tell_allowance(response& answer, const edge::allowance& his) {
  const auto name = '"' + std::string(his.name) + '"';
  answer.add("RateLimit-Policy",
             name + ";q=" + std::to_string(his.of.count) + ";w=" + std::to_string(his.of.period.count()));
  answer.add("RateLimit", name + ";r=" + std::to_string(his.left) +
                              ";t=" + std::to_string(std::chrono::ceil<std::chrono::seconds>(his.until_more).count()));
}

// clang-format off
constexpr std::array<std::string_view, 17> grpc_status_names{
    "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS",
    "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED",
    "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED"};
// clang-format on

void end_server_span(const response& answer, const reply_context& about) {
  auto* const span = about.span.get();
  if (!span) return;
  if (about.who) about.span.set_caller(*about.who);
  span->set_number("http.response.status_code", answer.status);
  if (answer.grpc_status) span->set_text("rpc.status_code", grpc_status_names.at(*answer.grpc_status));
  if (answer.failed || answer.status >= 500)
    span->fail(answer.code.empty() ? std::to_string(answer.status) : answer.code);
  else
    span->set_text(runtime::span_key::rejection, answer.code);
  about.span.end();
}

}  // namespace

void decorate(response& answer, const reply_context& about) {
  end_server_span(answer, about);
  answer.add("X-Correlation-Id", about.from.correlation);
  answer.add("traceparent", std::string(traceparent_in(about.from.trace)));
  // What has trailers is for no browser and no cache.
  if (answer.trailers.empty()) {
    answer.add("X-Content-Type-Options", "nosniff");
    answer.add("Vary", about.limits ? "Accept-Encoding, Authorization, Cookie, Origin, X-User-Id"
                                    : "Accept-Encoding, Authorization, Origin, X-User-Id");
  }
  if (const auto his = about.limits && about.who ? about.limits->left(*about.who, about.is_command) : std::nullopt)
    tell_allowance(answer, *his);
  if (!about.allowed_origin.empty()) {
    answer.add("Access-Control-Allow-Origin", about.allowed_origin);
    answer.add("Access-Control-Expose-Headers", exposed_fields);
  }
  const bool whole = !answer.streamed && !answer.shared_body && answer.trailers.empty();
  if (!about.accepts_gzip || !whole || answer.body.size() < gzip_size_bytes_min) return;
  if (answer.fields().find("Content-Encoding:") != std::string::npos) return;
  answer.body = gzip(answer.body);
  answer.add("Content-Encoding", "gzip");
  if (!answer.etag.empty()) answer.etag = gzip_tag(answer.etag);
}

std::shared_ptr<void> end_when_released(edge::request_span span) {
  return {nullptr, [span = std::move(span)](void*) {
            if (auto* const open = span.get()) open->fail("response_not_sent");
            span.end();
          }};
}

edge::claimant reply::claimant(const edge::shares& each) const {
  return about_->who ? edge::claimant::of(*about_->who, each) : edge::claimant::at(about_->address, each);
}

reply reply::as_command() const {
  if (!about_->limits) return *this;
  auto about = std::make_shared<reply_context>(*about_);
  about->is_command = true;
  return {to_, std::move(about)};
}

void reply::send(response answer) const {
  to_.send([kept = std::move(answer), about = about_]() mutable {
    decorate(kept, *about);
    return std::move(kept);
  });
}

void reply::fail(const error& why) const { send(problem_of(why)); }

void reply::fail(int status, const error& why) const { send(problem(status, why, from().correlation)); }

response reply::problem_of(const error& why) const { return problem(why, from().correlation); }

response json_response(int status, std::string body) {
  response answer;
  answer.status = status;
  answer.add("Content-Type", "application/json");
  answer.body = std::move(body);
  return answer;
}

}  // namespace bv::http
