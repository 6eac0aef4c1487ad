// The board's handlers: one overload for each command, and a generic one for all events but `pinned`.
#pragma once

#include <bitvelocity/aggregate.hpp>

#include "tests/sagas/library/board.hpp"

namespace bv::test::board {

inline decision<event> decide(const state&, const pin& cmd, const context&) {
  return std::vector<event>{pinned{cmd.text}};
}
inline std::vector<event> decide(const state&, const typing&, const context&) { return {cleared{}}; }
inline void evolve(state& current, const pinned&) { ++current.count; }
void evolve(state& current, const auto&) { current.count = 0; }

}  // namespace bv::test::board
