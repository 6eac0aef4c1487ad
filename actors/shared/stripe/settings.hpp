#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <chrono>
#include <cstdint>
#include <string>

namespace bv::stripe {

/// The table `[stripe]`.
struct settings {
  bool enabled = false;
  std::string url = "https://api.stripe.com";
  std::string key, webhook_secret;  ///< where they are: access/config/secrets.hpp
  std::string shop = "shop";        ///< tells its payments from those of other installations on the same account
  std::chrono::milliseconds answer_within{10'000};
  std::uint32_t requests_per_second = 100;  ///< the most that one node sends
  std::string return_url = {};              ///< the origin of the shop's pages; empty: `[access] url`
};

config::table table();

}  // namespace bv::stripe
