#pragma once

#include <string>
#include <string_view>

namespace bv::common {

/// No id that a client brings has a `~`.
inline constexpr std::string_view charge_back_prefix = "charged-back~";

/// The id of the refund that stands for a lost dispute. Its money has gone back already: no provider pays it out.
inline std::string charge_back_of(std::string_view dispute_id) {
  return std::string(charge_back_prefix).append(dispute_id);
}
inline bool is_charge_back(std::string_view refund_id) { return refund_id.starts_with(charge_back_prefix); }

}  // namespace bv::common
