#include "base/entity_key.hpp"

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

result<void> check_part(std::string_view name, std::string_view part, const alphabet& allowed) {
  if (part.empty() || part.size() > entity_key::part_size_max)
    return failure(error_kind::invalid, "bad_address",
                   std::string(name) + " must have 1 to 128 characters, it has " + std::to_string(part.size()),
                   std::string(name));
  for (const char c : part)
    if (!allowed.has(c)) {
      auto message = std::string(name) + " may hold letters, digits and";
      for (const char other : allowed.others()) message.append(1, ' ').append(1, other);
      return failure(error_kind::invalid, "bad_address", message + " only", std::string(name));
    }
  return {};
}

result<void> check_parts(std::string_view tenant, std::string_view type, std::string_view id) {
  BV_TRY(check_part("tenant", tenant, of_names));
  BV_TRY(check_part("type", type, of_names));
  return check_part("id", id, of_ids);
}

result<void> check_canonical(std::string_view canonical) {
  const auto first = canonical.find('/');
  const auto second = first == canonical.npos ? first : canonical.find('/', first + 1);
  if (second == canonical.npos)
    return failure(error_kind::invalid, "bad_address",
                   "'" + std::string(canonical) + "' is not of the form tenant/type/id");
  return check_parts(canonical.substr(0, first), canonical.substr(first + 1, second - first - 1),
                     canonical.substr(second + 1));
}

std::string join(std::string_view tenant, std::string_view type, std::string_view id) {
  std::string text;
  text.reserve(tenant.size() + type.size() + id.size() + 2);
  text.append(tenant).append(1, '/').append(type).append(1, '/').append(id);
  return text;
}

}  // namespace

result<entity_key> entity_key::make(std::string_view tenant, std::string_view type, std::string_view id) {
  BV_TRY(check_parts(tenant, type, id));
  return entity_key(join(tenant, type, id));
}

entity_key entity_key::trusted(std::string_view tenant, std::string_view type, std::string_view id) {
  auto key = make(tenant, type, id);
  BV_ASSERT(key.has_value(), "a trusted address is malformed");
  return *std::move(key);
}

bool entity_key::is_id(std::string_view id) { return check_part("id", id, of_ids).has_value(); }

result<entity_key> entity_key::parse(std::string_view canonical) {
  BV_TRY(check_canonical(canonical));
  return entity_key(std::string(canonical));
}

result<void> entity_key::assign(std::string_view canonical) {
  BV_TRY(check_canonical(canonical));
  text_ = canonical;
  return {};
}

std::string_view entity_key::tenant() const { return std::string_view(text_).substr(0, text_.find('/')); }

std::string_view entity_key::type() const {
  const auto rest = type_and_id();
  return rest.substr(0, rest.find('/'));
}

std::string_view entity_key::id() const {
  const auto rest = type_and_id();
  const auto slash = rest.find('/');
  return slash == rest.npos ? rest.substr(rest.size()) : rest.substr(slash + 1);
}

std::string_view entity_key::type_and_id() const {
  const std::string_view all = text_;
  const auto slash = all.find('/');
  return slash == all.npos ? all : all.substr(slash + 1);
}

}  // namespace bv
