#include "base/entity_key.hpp"

#include <algorithm>
#include <array>

#include "base/assert.hpp"

namespace bv {
namespace {

/// Letters, digits and some others.
class alphabet {
 public:
  constexpr explicit alphabet(std::string_view others) : others_(others) {
    for (char c = 'a'; c <= 'z'; ++c) has_[static_cast<unsigned char>(c)] = true;
    for (char c = 'A'; c <= 'Z'; ++c) has_[static_cast<unsigned char>(c)] = true;
    for (char c = '0'; c <= '9'; ++c) has_[static_cast<unsigned char>(c)] = true;
    for (const char c : others) has_[static_cast<unsigned char>(c)] = true;
  }
  [[nodiscard]] bool has(char c) const { return has_[static_cast<unsigned char>(c)]; }
  [[nodiscard]] std::string_view others() const { return others_; }

 private:
  std::string_view others_;
  std::array<bool, 256> has_{};
};

constexpr alphabet of_names("._:~-");
/// Ids are people's, too: e-mail addresses, and what identity providers call somebody. What
/// separates (slash, comma, space), quotes, or stands for other characters (* ? %) is in none.
constexpr alphabet of_ids("._:~-@+|'&=#");

bool is_valid_part(std::string_view part, const alphabet& allowed) {
  return !part.empty() && part.size() <= entity_key::part_size_max &&
         std::all_of(part.begin(), part.end(), [&](char c) { return allowed.has(c); });
}

tl::unexpected<error> invalid_part(std::string_view name, std::string_view part, const alphabet& allowed) {
  if (std::ranges::all_of(part, [&](char c) { return allowed.has(c); }))
    return failure(error_kind::invalid, "bad_address",
                   std::string(name) + " must have 1 to 128 characters, it has " + std::to_string(part.size()),
                   std::string(name));
  auto message = std::string(name) + " may hold ASCII letters, digits and";
  for (const char other : allowed.others()) message.append(1, ' ').append(1, other);
  return failure(error_kind::invalid, "bad_address", message + " only", std::string(name));
}

result<void> check_parts(std::string_view tenant, std::string_view type, std::string_view id) {
  if (!is_valid_part(tenant, of_names)) return invalid_part("tenant", tenant, of_names);
  if (!is_valid_part(type, of_names)) return invalid_part("type", type, of_names);
  if (entity_key::is_id(id)) return {};
  if (id.find(placement_marker) == std::string_view::npos) return invalid_part("id", id, of_ids);
  return failure(error_kind::invalid, "bad_address",
                 "an id with a placement key has the form NAME!at=KEY and at most 128 characters; both parts may hold "
                 "ASCII letters, digits and . _ : ~ - @ + | ' & = # only",
                 "id");
}

}  // namespace

result<entity_key> entity_key::make(std::string_view tenant, std::string_view type, std::string_view id) {
  BV_TRY(check_parts(tenant, type, id));
  result<entity_key> key;
  key->text_.assign(tenant.size() + type.size() + id.size() + 2, '/');
  char* const text = key->text_.data();
  tenant.copy(text, tenant.size());
  type.copy(text + tenant.size() + 1, type.size());
  id.copy(text + tenant.size() + type.size() + 2, id.size());
  key->tenant_size_ = static_cast<std::uint8_t>(tenant.size());
  key->type_size_ = static_cast<std::uint8_t>(type.size());
  return key;
}

entity_key entity_key::trusted(std::string_view tenant, std::string_view type, std::string_view id) {
  auto key = make(tenant, type, id);
  BV_ASSERT(key.has_value(), "a trusted address is malformed");
  return *std::move(key);
}

bool entity_key::is_id(std::string_view id) {
  return id.size() <= part_size_max &&
         all_id_segments(id, [](std::string_view segment) { return is_valid_part(segment, of_ids); });
}

result<entity_key> entity_key::parse(std::string_view canonical) {
  entity_key key;
  BV_TRY(key.assign(canonical));
  return key;
}

result<void> entity_key::assign(std::string_view canonical) {
  // A reader of the log reuses one key, and the next event mostly has the same tenant and type.
  const auto checked = std::string_view(text_).substr(0, tenant_size_ + type_size_ + 2U);
  if (!checked.empty() && canonical.starts_with(checked) && is_id(canonical.substr(checked.size()))) {
    text_ = canonical;
    return {};
  }
  const auto first = canonical.find('/');
  const auto second = first == canonical.npos ? first : canonical.find('/', first + 1);
  if (second == canonical.npos)
    return failure(error_kind::invalid, "bad_address",
                   "'" + std::string(canonical) + "' is not of the form tenant/type/id");
  const auto type_size = second - first - 1;
  BV_TRY(check_parts(canonical.substr(0, first), canonical.substr(first + 1, type_size), canonical.substr(second + 1)));
  text_ = canonical;
  tenant_size_ = static_cast<std::uint8_t>(first);
  type_size_ = static_cast<std::uint8_t>(type_size);
  return {};
}

}  // namespace bv
