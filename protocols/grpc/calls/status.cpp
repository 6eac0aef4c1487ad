#include "protocols/grpc/calls/status.hpp"

#include <chrono>

#include "base/schema/contract_builder.hpp"
#include "base/schema/valid_text.hpp"
#include "base/text/base64.hpp"
#include "base/text/percent.hpp"
#include "protocols/grpc/protobuf/codec.hpp"

namespace bv::grpc {
namespace {

/// Clients take about 8 KiB of trailers, and a message may repeat what was sent.
constexpr std::size_t told_size_bytes_max = 512;
constexpr std::size_t error_code_size_bytes_max = 256;

/// gRPC's own list of codes (doc/statuscodes.md) has a word for what goes wrong below the contracts.
code code_of(const error& why) {
  if (why.code == "no_such_method" || why.code == "unsupported_compression" || why.code == "one_message_wanted")
    return code::unimplemented;
  if (why.code == "malformed_protobuf" || why.code == "malformed_frame" || why.code == "malformed_gzip")
    return code::internal;
  switch (why.kind) {
    case error_kind::invalid:
    case error_kind::too_large: return code::invalid_argument;  // not with what is tried again
    case error_kind::unauthenticated: return code::unauthenticated;
    case error_kind::forbidden: return code::permission_denied;
    case error_kind::not_found: return code::not_found;
    case error_kind::conflict: return code::failed_precondition;
    case error_kind::precondition_failed: return code::aborted;
    case error_kind::overloaded: return code::resource_exhausted;
    case error_kind::unavailable: return code::unavailable;
    case error_kind::timeout: return code::deadline_exceeded;
    case error_kind::internal: break;
  }
  return code::internal;
}

/// A string of protobuf is UTF-8, or its message is refused.
std::string shortened(std::string_view text) { return schema::valid_prefix(text, told_size_bytes_max); }

/// As the .proto files have it. The names of metadata stay.
std::string field_named(const std::string& context) {
  if (context == "idempotencyKey") return "request_id";
  return context.find('-') == context.npos ? schema::snake_case(context) : context;
}

template <class Fill>
void put_detail(std::string& out, const std::string& type, Fill fill) {
  put_message(out, 3, [&] {
    put_text(out, 1, "type.googleapis.com/google.rpc." + type);
    put_message(out, 2, fill);
  });
}

}  // namespace

status status::of(const error& why) {
  const bool of_field = why.kind == error_kind::invalid && !why.context.empty();
  const auto field = shortened(field_named(why.context));
  const auto reason = schema::valid_prefix(why.code, error_code_size_bytes_max);
  status made{code_of(why), shortened(of_field ? field + ": " + why.message : why.message)};
  std::string all;
  put_number(all, 1, static_cast<std::uint64_t>(made.is));
  put_text(all, 2, made.message);
  put_detail(all, "ErrorInfo", [&] { put_text(all, 1, reason), put_text(all, 2, "bitvelocity"); });
  if (of_field)
    put_detail(all, "BadRequest", [&] {
      put_message(all, 1, [&] { put_text(all, 1, field), put_text(all, 2, shortened(why.message)); });
    });
  if (why.kind == error_kind::overloaded || why.kind == error_kind::unavailable) {
    const std::chrono::milliseconds delay{why.retry_after_ms > 0 ? why.retry_after_ms : 1000};
    put_detail(all, "RetryInfo", [&] { put_instant(all, 1, timestamp{} + delay); });  // a Duration has the same fields
  }
  made.more = "grpc-status-details-bin: " + to_base64(all) + "\r\nbv-code: ";
  append_percent_encoded(made.more, reason);
  made.more += "\r\n";
  return made;
}

std::string status::trailers() const {
  auto lines = "grpc-status: " + std::to_string(static_cast<int>(is)) + "\r\n";
  if (!message.empty()) append_percent_encoded(lines += "grpc-message: ", message), lines += "\r\n";
  return lines += more;
}

error deadline_passed() {
  return {error_kind::timeout, "deadline_exceeded",
          "the deadline has passed; the call may or may not have taken effect"};
}

}  // namespace bv::grpc
