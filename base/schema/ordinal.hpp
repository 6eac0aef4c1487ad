#pragma once

#include <cstdint>
#include <type_traits>
#include <variant>

namespace bv::schema {

/// What journals, receipts and followers of the log call a member of a contract's Command or Event union:
/// `ordinal_of<cart::event, cart::cleared>()`.
template <class Union, class Member>
consteval std::uint16_t ordinal_of() {
  return []<class... All>(std::type_identity<std::variant<All...>>) {
    static_assert((std::is_same_v<Member, All> + ...) == 1, "the type must occur exactly once in the union");
    std::uint16_t found = 0, at = 0;
    ((std::is_same_v<Member, All> ? void(found = at) : void(), ++at), ...);
    return found;
  }(std::type_identity<Union>{});
}

}  // namespace bv::schema
