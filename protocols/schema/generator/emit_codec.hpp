#pragma once

#include <string>

#include "protocols/schema/generator/model.hpp"

namespace bv::generator {

/// Appends the declarations of a struct's `write` and `read`, which use protocols/schema/codec.
void declare_codec(std::string& out, const structure& one);
/// Appends their definitions, and those of `encode` and `decode`.
void define_codec(std::string& out, const structure& one);

}  // namespace bv::generator
