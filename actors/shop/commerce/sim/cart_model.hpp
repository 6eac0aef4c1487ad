#pragma once

#include <bitvelocity/simulation/checker.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/shop/commerce/contracts/cart.hpp"

namespace bv::sim {

/// A cart: what is in it, in what number, whether it is being checked out, and its version. What products cost and
/// whether they are there is for others to say, so a refusal because of that may come at any time.
struct cart_model {
  struct state {
    std::uint64_t version = 0;
    std::string checking_out;
    std::map<std::string, std::uint32_t> lines;  ///< quantity by SKU
    friend bool operator==(const state&, const state&) = default;
  };

  struct accepted {
    std::uint64_t version = 0;
    std::size_t events = 0;
  };
  struct refused {
    std::string code;
  };
  struct unheard {};  ///< it may have happened; if it was refused, nothing did
  struct command {
    commerce::cart::command what;
    std::variant<unheard, accepted, refused> answer;
    bool is_assessed = false;  ///< a checkout that the log shows as scored for fraud, which adds an event
  };
  struct view {
    state shown;
  };
  /// What was done by somebody whom we do not hear of: a saga, a timer.
  struct record {
    std::uint64_t version = 0;
    std::vector<commerce::cart::event> events;
  };
  using operation = std::variant<command, view, record>;

  static std::optional<state> step(const state& now, const operation& what);
  static bool only_looks(const operation& what);
  static std::uint64_t hash(const state& of);
};

/// What a view of a cart shows.
cart_model::state cart_shown(std::uint64_t version, const commerce::cart::state& shown);

/// Judges what happened to a cart.
history_verdict judge_cart(const entity_history& of);

}  // namespace bv::sim
