#pragma once

#include <memory>

#include "protocols/admin/operation.hpp"
#include "runtime/read_models/control.hpp"

namespace bv::tools {

/// `read-models` lists the read models. With the argument `resume`, a name, it first resumes that one; with `shard` and
/// `offset` as well, by skipping that event. `control` must outlive the operation.
std::unique_ptr<admin::operation> make_read_models_operation(const runtime::read_model_control& control);

}  // namespace bv::tools
