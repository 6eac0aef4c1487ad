#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/types.hpp"
#include "protocols/edge/policy/syntax.hpp"

/// The rules that can apply to one action, with names looked up and all decided that does not depend on the request.
namespace bv::edge::policy {

/// Something that a request is asked for, once.
struct attribute {
  enum class source : std::uint8_t {
    id,
    tenant,
    actor,
    proof,
    factors,
    role,
    entity,
    wire,
    address,
    now,
    hour,
    weekday,
    state,
    input
  };
  source from = source::id;
  std::string role = {};
  std::vector<const schema::field*> path = {};  ///< in the state or the input
  bool presence = false;                        ///< whether it is there, instead of what it says
  friend bool operator==(const attribute&, const attribute&) = default;
};
inline constexpr std::size_t attributes_max = 256;

/// Truths are 0 and 1, enums their names, instants milliseconds.
struct operand {
  int attribute = -1;  ///< its place in the program; -1: it is what follows
  std::int64_t number = 0;
  std::string text = {};
};

struct test {
  enum class kind : std::uint8_t {
    no,
    yes,
    all,
    any,
    negation,
    choice,
    same_truth,
    same_number,
    less,
    same_text,
    like,
    listed
  };
  kind of = kind::no;
  operand left = {}, right = {};
  std::vector<test> parts = {};  ///< of `like`: the pieces of its pattern, each as its `right`
};

struct program {
  struct step {
    const rule* from;
    test applies;
  };
  std::vector<attribute> attributes;
  std::vector<step> forbids, permits;
};

}  // namespace bv::edge::policy
