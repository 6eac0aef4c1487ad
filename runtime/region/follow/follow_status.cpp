#include "runtime/region/follow/follow_status.hpp"

namespace bv::runtime::region {

std::string_view to_string(follow_state state) {
  switch (state) {
    case follow_state::not_following: return "not_following";
    case follow_state::no_source: return "no_source";
    case follow_state::catching_up: return "catching_up";
    case follow_state::following: return "following";
    case follow_state::behind_retention: return "behind_retention";
    case follow_state::diverged: return "diverged";
    case follow_state::failed: return "failed";
  }
  return "unknown";
}

}  // namespace bv::runtime::region
