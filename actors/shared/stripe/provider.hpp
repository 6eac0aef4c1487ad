#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <memory>
#include <string>
#include <vector>

#include "actors/shared/card_provider/adapter.hpp"
#include "actors/shared/card_provider/key_status.hpp"

namespace bv::stripe {

/// Stripe as the payment processor of sagas. It has the threads that wait for Stripe's answers. Threads: any.
class provider final : public card_provider::adapter {
 public:
  /// `time` and `later` must outlive it.
  provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later,
           card_provider::key_status::listener on_key_problem = {});
  ~provider() override;

  [[nodiscard]] std::string name() const override { return "stripe"; }
  [[nodiscard]] std::shared_ptr<sagas::downstream> service() override;
  void start_key_checks() override;
  [[nodiscard]] std::vector<std::string> key_problems() const override;

 private:
  struct parts;
  class entrance;
  std::unique_ptr<parts> parts_;
};

/// Null unless `[stripe]` is enabled.
std::unique_ptr<provider> make_provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later,
                                        card_provider::key_status::listener on_key_problem);

}  // namespace bv::stripe
