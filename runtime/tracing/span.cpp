#include "runtime/tracing/span.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/valid_text.hpp"

namespace bv::runtime {
namespace {

/// Most spans need no second allocation.
constexpr std::size_t span_attributes_reserved = 8;

/// A collector rejects a whole export request if one of its strings is not UTF-8.
std::string attribute_text(std::string_view value) {
  std::string text(value.substr(0, 4 * span::text_characters_max));
  std::size_t end = 0;
  for (std::size_t characters = 0; end < text.size() && characters < span::text_characters_max; ++characters) {
    const auto size = schema::leading_character(std::string_view(text).substr(end)).size();
    if (size == 0) text[end] = '?';
    end += std::max<std::size_t>(size, 1);
  }
  text.resize(end);
  return text;
}

void store_attribute(std::vector<span_attribute>& attributes, span_attribute attribute) {
  if (attributes.empty()) attributes.reserve(span_attributes_reserved);
  if (const auto earlier = std::ranges::find(attributes, attribute.key, &span_attribute::key);
      earlier != attributes.end())
    *earlier = std::move(attribute);
  else if (attributes.size() < span::attributes_max)
    attributes.push_back(std::move(attribute));
}

}  // namespace

std::string_view to_string(span_kind kind) {
  switch (kind) {
    case span_kind::server: return "server";
    case span_kind::client: return "client";
    case span_kind::producer: return "producer";
    case span_kind::consumer: return "consumer";
    case span_kind::internal: break;
  }
  return "internal";
}

void span::set_text(std::string_view key, std::string_view value) {
  if (!value.empty()) store_attribute(attributes, {key, attribute_text(value)});
}

void span::set_number(std::string_view key, std::int64_t value) { store_attribute(attributes, {key, value}); }

void span::set_flag(std::string_view key, bool value) { store_attribute(attributes, {key, value}); }

void span::set_entity(const entity_key& entity) {
  set_text(span_key::tenant, entity.tenant());
  set_text(span_key::entity_type, entity.type());
  set_text(span_key::entity_id, entity.id());
}

void span::fail(std::string_view error_type) {
  failed = true;
  set_text(span_key::error_type, error_type);
}

void span::set_error(const error& cause) {
  switch (cause.kind) {
    case error_kind::overloaded:
    case error_kind::unavailable:
    case error_kind::timeout:
    case error_kind::internal: return fail(cause.code);
    default: return set_text(span_key::rejection, cause.code);
  }
}

const span_attribute* span::find(std::string_view key) const {
  const auto found = std::ranges::find(attributes, key, &span_attribute::key);
  return found == attributes.end() ? nullptr : &*found;
}

std::string_view span::text(std::string_view key) const {
  const auto* const attribute = find(key);
  const auto* const value = attribute ? std::get_if<std::string>(&attribute->value) : nullptr;
  return value ? std::string_view(*value) : std::string_view();
}

}  // namespace bv::runtime
