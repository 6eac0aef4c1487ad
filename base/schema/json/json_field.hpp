#pragma once

#include <capnp/any.h>

#include <string>

#include "base/schema/json/json.hpp"

namespace bv::schema {

// For protocols that walk a message by themselves, inside read_message(): what is wrong with it is thrown.

/// Whether answers leave the field out: an $optional that is not there, an instant that is 0.
bool is_absent(const field& of, capnp::AnyStruct::Reader in);
/// Its value, as to_json() has it.
void append_field_json(std::string& out, const field& of, capnp::AnyStruct::Reader in, instants how);

}  // namespace bv::schema
