#include "protocols/edge/principal.hpp"

#include <algorithm>

#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "runtime/gateway.hpp"

namespace bv::edge {

std::vector<std::string> usual_operators() { return {"boss", "dev"}; }

result<std::string> believed_principal(std::string_view said, std::string_view where) {
  if (!entity_key::make(entity_key::default_tenant, "user", said))
    return failure(
        error_kind::invalid, "bad_user_id",
        std::string(where) + " must be given once, with 1 to 128 letters, digits and . _ : ~ - @ + | ' & = #",
        std::string(where));
  return std::string(said);
}

std::string own_command_id(std::string_view principal, std::string_view id) {
  constexpr std::size_t kept_size_max = 120;  // with a principal before it, it still fits what the runtime remembers
  const bool fits = id.size() <= kept_size_max;
  return std::string(runtime::own_id_prefix)
      .append(principal)
      .append(fits ? "/" : "#/")
      .append(fits ? std::string(id) : to_hex(hash128(id)));
}

bool is_correlation(std::string_view said) {
  constexpr std::size_t size_max = 128;
  return !said.empty() && said.size() <= size_max &&
         std::ranges::all_of(said, [](char c) { return c > 0x20 && c < 0x7f; });
}

result<void> check_correlation(std::string_view said, std::string_view where) {
  if (is_correlation(said)) return {};
  return failure(error_kind::invalid, "bad_correlation_id",
                 std::string(where) + " must be 1 to 128 visible ASCII characters", std::string(where));
}

}  // namespace bv::edge
