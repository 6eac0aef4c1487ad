#pragma once

#include <memory>
#include <string_view>

#include "sagas/engine/domain.hpp"
#include "tools/server/remote/catalog.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {

/// The key in the table for a key of a handler: an array of strings, integers and `{"at": TIME}`. Keys sort as their
/// parts do, in the same encoding as in read models in Lua.
bytes row_key(std::string_view tenant, const json_value& parts);

/// A query that the node runs without the handler. `rule` is `{"get": KEY}` or `{"page": PREFIX, "descending": true}`;
/// its mistakes are recorded there. `row` must belong to `types`.
make_query make_view_query(const std::shared_ptr<const declared_types>& types, const schema::struct_type& row,
                           std::string_view name, const json_value& rule);

}  // namespace bv::remote
