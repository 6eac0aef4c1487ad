#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace bv::schema {

/// Never defined: a compiler that is told to call it says its name.
void no_command_of_the_contract_rejects_with_this_code();

/// Makes refusals of one kind. The generator gives each contract its own, with the codes of its `$Bv.rejects`:
/// `rejected("cart_full", …)` compiles only if the contract has that code.
template <const auto& Codes>
struct rejector {
  struct declared_code {
    consteval declared_code(const char* said) : text(said) {
      for (const std::string_view one : Codes)
        if (one == text) return;
      no_command_of_the_contract_rejects_with_this_code();
    }
    std::string_view text;
  };

  tl::unexpected<error> operator()(declared_code code, std::string message, std::string context = {}) const {
    return failure(kind, std::string(code.text), std::move(message), std::move(context));
  }

  error_kind kind;
};

}  // namespace bv::schema
