#pragma once

#include <memory>

#include "runtime/tracing/span.hpp"

namespace bv::tracing::test {

/// A failed client span with an attribute of each type.
inline std::shared_ptr<runtime::span> sample_span() {
  auto span = std::make_shared<runtime::span>();
  span->context = {{0x4bf92f3577b34da6, 0xa3ce929d0e0e4736}, 0x00f067aa0ba902b7, sampled_flag};
  span->parent_id = 0x0102030405060708;
  span->kind = runtime::span_kind::client;
  span->name = "authorize";
  span->start = {1'700'000'000'000'001'500};
  span->end = {1'700'000'000'002'001'999};
  span->set_text("text", "a\"b");
  span->set_number("number", -1);
  span->set_flag("flag", false);
  span->fail("timeout");
  return span;
}

}  // namespace bv::tracing::test
