#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/graphql/run/plan.hpp"

namespace bv::graphql {

/// What the door has answered for some roots. An answer that is asked for and has not come is `fetched{}`.
struct gathered {
  std::span<const planned> roots;
  std::map<entity_key, result<fetched>> entities = {};
  std::map<const planned*, result<fetched>> answers = {};
};

/// What is still to be asked for.
struct missing {
  std::vector<std::pair<const entity_key, result<fetched>>*> entities;
  std::vector<std::pair<const planned* const, result<fetched>>*> answers;
  bool more_behind = false;  ///< with their answers more may be missing
};

/// Makes room in `so_far` for all that can be asked for now. An entity that is named twice is there once.
missing find_missing(const plan& whole, const asker& by, gathered& so_far);

struct written_answer {
  std::string json;
  std::optional<error> first_error = {};
  std::vector<const planned*> failed_roots = {};
};
/// The answer, once nothing is missing.
written_answer write_answer(const plan& whole, const asker& by, std::span<gathered> all);

/// What a subscription tells of one event.
std::string write_event(const plan& whole, const edge::told_event& event);

}  // namespace bv::graphql
