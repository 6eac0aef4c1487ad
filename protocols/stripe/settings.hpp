#pragma once

#include <chrono>
#include <string>

#include "base/config/table.hpp"

namespace bv::stripe {

/// The table `[stripe]`.
struct settings {
  bool enabled = false;
  std::string url = "https://api.stripe.com";
  std::string key, webhook_secret;  ///< where they are: access/config/secrets.hpp
  std::string shop = "shop";        ///< tells its payments from those of other installations on the same account
  std::chrono::milliseconds answer_within{10'000};
};

config::table table();

}  // namespace bv::stripe
