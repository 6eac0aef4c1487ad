#include "sim/plan/plan.hpp"

#include <tuple>

namespace bv::sim {
namespace {

auto members_of(const runtime::limits& of) {
  const auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t] = of;
  return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);
}

auto members_of(const sagas::mock_options& of) {
  const auto& [a, b, c, d, e, f, g, h, i] = of;
  return std::tie(a, b, c, d, e, f, g, h, i);
}

}  // namespace

bool operator==(const runtime::limits& a, const runtime::limits& b) { return members_of(a) == members_of(b); }
bool operator==(const sagas::mock_options& a, const sagas::mock_options& b) { return members_of(a) == members_of(b); }

}  // namespace bv::sim
