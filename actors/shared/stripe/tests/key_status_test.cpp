// covers: actors/shared/card_provider/key_status.cpp
#include "actors/shared/card_provider/key_status.hpp"

#include <doctest/doctest.h>

namespace bv::card_provider {

TEST_CASE("key status: a problem is reported once, and lasts until its own subject works") {
  using texts = std::vector<std::string>;
  texts heard;
  key_status keys([&](const error& problem, bool resolved) { heard.push_back((resolved ? "-" : "+") + problem.code); });
  const error refused{error_kind::unavailable, "provider_key_refused", "403"};
  keys.report("POST /v1/checkout", refused);
  keys.report("POST /v1/checkout", refused);
  keys.resolve("GET /v1/payment_intents");
  CHECK(keys.codes() == texts{"provider_key_refused"});
  keys.resolve("POST /v1/checkout");
  CHECK(keys.codes().empty());
  CHECK(heard == texts{"+provider_key_refused", "-provider_key_refused"});
}

TEST_CASE("key status: a failed renewal is logged once a minute, and is no problem while the last value works") {
  int heard = 0;
  key_status keys([&](const error&, bool) { ++heard; });
  const error missing{error_kind::unavailable, "secret_unavailable", "the vault is sealed"};
  for (int second = 0; second < 120; ++second)
    keys.report_renewal_failure(missing, std::chrono::steady_clock::time_point{std::chrono::seconds{second}});
  CHECK(heard == 2);
  CHECK(keys.codes().empty());
}

}  // namespace bv::card_provider
