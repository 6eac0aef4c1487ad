#pragma once

#include <fmt/format.h>

#include <string>

#include "base/schema/generator/model.hpp"

namespace bv::generator {

/// Appends the definition of a struct's `members_heap_size` (base/heap_size.hpp). A union needs none.
inline void define_heap_size(std::string& out, const structure& one) {
  out += fmt::format("std::size_t members_heap_size([[maybe_unused]] const {}& value) {{\n  return 0", one.cpp);
  for (const auto& member : one.fields)
    if (const auto of = member.of.of; of == kind::text || of == kind::data || of == kind::structure || of == kind::list)
      out += fmt::format(" + ::bv::heap_size(value.{})", member.cpp);
  out += ";\n}\n";
}

}  // namespace bv::generator
