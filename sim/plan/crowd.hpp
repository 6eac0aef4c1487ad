#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/plan/contract_names.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// People who send an aggregate whatever its contract takes.
struct crowd {
  std::string type;  ///< "coupon"
  std::uint32_t users = 10;
  std::uint32_t entities = 3;                 ///< that they deal with: few, so that they meet
  std::uint32_t commands_max = 20;            ///< of a user: 1 to so many
  span arrival{{}, std::chrono::seconds{1}};  ///< between one user's first step and the next user's
  span think{{}, std::chrono::seconds{2}};    ///< between two steps of a user
  std::uint32_t duplicate_percent = 20;       ///< of commands: sent two to four times at once
  std::uint32_t look_percent = 30;  ///< of commands: a look at the entity follows, a third of them at what the node has
  bool follows_references = false;  ///< a command's field with `$Bv.refers` may get an ID of that type
  friend bool operator==(const crowd&, const crowd&) = default;
};

/// What a crowd comes to.
struct crowd_place {
  contract_list contracts;
  const plan& in;  ///< its domains, its props, and its nodes
  std::uint64_t seed = 1;
  duration over_at = duration::max();  ///< nobody begins anything later: the world must come to rest
};

/// The ID of an entity of that type, counted from 1. All crowds of a run agree on it, so they can name each other's.
std::string crowd_id(const schema::aggregate_contract& type, std::uint64_t number, const plan& in);

/// Clients coupon-1, coupon-2 …, in the names of `entities` people, p1, p2 …, and they talk to the nodes
/// in turn. Which commands there are, whose entity each is for, and what a body may hold, the contract
/// says; ids in fields are those of the things that the crowds deal with, of what the client has made, or
/// seen in a state. What a client does depends on the seed and its number only. Commands that only sagas
/// send are left out, and those of which no body can be made up. `of.type` must be in `in.contracts`.
std::vector<client_script> make_crowd(const crowd& of, const crowd_place& in);

}  // namespace bv::sim
