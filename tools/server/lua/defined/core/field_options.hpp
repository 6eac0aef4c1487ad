// The options of a field that need no other field: limits, absence, documentation, and the marks for access control
// (docs/develop/lua.md and docs/develop/lua-access.md).
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "base/result.hpp"
#include "base/schema/contract_files.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"

namespace bv::repl {

/// Adds the annotations for `options` to the field's type. Error `bad_declaration`, with `where` as its context.
result<contract_writer::kind_text> with_field_options(contract_writer::kind_text field,
                                                      const boost::json::object& options, const std::string& where);

/// Fails if the table that declares the elements of a list has an option that only a field can have.
result<void> check_element_options(const boost::json::object& options, const std::string& where);

/// Fails with `bad_declaration` if an `example` is not a valid value of its field.
result<void> check_examples(const schema::contract_set& contracts);

}  // namespace bv::repl
