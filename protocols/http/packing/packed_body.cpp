#include "protocols/http/packing/packed_body.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"
#include "protocols/http/packing/gzip.hpp"
#include "protocols/http/packing/snappy.hpp"

namespace bv::http {
namespace {

constexpr std::string_view field_name = "Content-Encoding";

}  // namespace

std::string_view content_coding(const request& asked) {
  const auto coding = asked.body.empty() ? std::string_view() : asked.headers.get(field_name);
  return same_token(coding, "identity") ? std::string_view() : coding;
}

result<void> unpacked_request::unpack(const request& packed, std::size_t size_bytes_max) {
  const auto coding = packed.headers.joined(field_name);
  const bool is_snappy = same_token(coding, "snappy");
  if (!is_snappy && !same_token(coding, "gzip") && !same_token(coding, "x-gzip"))
    return failure(error_kind::invalid, "unsupported_content_encoding",
                   "the body may be compressed with gzip or snappy only", std::string(field_name));
  auto body = is_snappy ? snappy_uncompress(packed.body, size_bytes_max) : gunzip(packed.body, size_bytes_max);
  if (!body) {
    body.error().context = field_name;
    return failure(body.error());
  }
  body_ = *std::move(body);
  plain_.verb = packed.verb;
  plain_.method_name = packed.method_name;
  plain_.peer = packed.peer;
  plain_.certified = packed.certified;
  plain_.body = body_;
  std::ranges::copy_if(packed.headers.all, std::back_inserter(plain_.headers.all),
                       [](const header_field& one) { return !same_token(one.name, field_name); });
  BV_ASSERT(plain_.where.parse(packed.where.text()), "a target that was parsed before");
  return {};
}

}  // namespace bv::http
