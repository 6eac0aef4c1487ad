#pragma once

#include <string_view>

namespace bv::tools::doctor {

struct advice {
  std::string_view code, remedy;
  std::string_view message = "/readyz reports this warning, and the node's log has the details";
};

/// For a finding's code. An unknown code, which a later version may send, gets a reference to the documentation.
advice advice_for(std::string_view code);

}  // namespace bv::tools::doctor
