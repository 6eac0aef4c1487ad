#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "actors/shared/processor/authorization.hpp"
#include "actors/shared/processor/contracts/payment_processor.hpp"

namespace bv::processor {

/// What a payment processor remembers of a payment, in minor units of its currency.
struct remembered_payment {
  std::int64_t held = 0, taken = 0, given_back = 0;
  std::uint32_t attempts = 0;                     ///< of the authorization
  bool closed = false;                            ///< reversed: nothing of it is authorized any more
  std::map<std::string, std::int64_t> refunds{};  ///< by reference
  std::string currency{};
  timestamp authorized_at{};  ///< in the future while the customer is on the page
};

/// A payment processor that exists only here. Whether it approves, declines, fails, hangs or
/// dawdles is a pure function of the order (decide_authorization). It keeps books, so that a
/// test can see that the money adds up; they are lost with the process. Threads: any.
class mock final : public sagas::external_service {
 public:
  /// Sums over all payments, in minor units of whatever currency.
  struct books {
    std::int64_t held = 0, taken = 0, given_back = 0;
  };

  /// How long an authorization can be captured, as with Stripe.
  static constexpr duration authorization_lasts = std::chrono::days{7};

  /// `later` and `time` must outlive it. Without a clock, no time passes for pages and authorizations.
  mock(mock_options temper, sagas::timer& later, const runtime::clock* time = nullptr);

  void call(const sagas::service_request& request, sagas::service_handler answer) override;

  [[nodiscard]] books totals() const;

 private:
  /// Payments and refunds that it remembers, together. The oldest payment is forgotten first, with its refunds.
  static constexpr std::size_t records_max = 200'000;

  struct ledger {
    std::map<std::string, remembered_payment> accounts;  ///< by tenant, purpose and id
    std::deque<decltype(accounts)::iterator> by_age;
    std::size_t refunds = 0;  ///< of all accounts
    remembered_payment& account_of(std::string_view tenant, const instruction& asked);
    [[nodiscard]] statement page(std::string_view tenant, purpose paid_for, const std::string& after) const;
  };
  void authorize(std::string_view tenant, const instruction& asked, sagas::service_handler answer);
  [[nodiscard]] timestamp now() const;

  const mock_options temper_;
  sagas::timer& later_;
  const runtime::clock* const time_;
  sagas::guarded<ledger> ledger_;
};

/// `[payments]` of the config file: mock_options.
config::table mock_table();

/// Patience and limits towards a processor that is asked by many checkouts at once.
sagas::downstream_policy mock_policy();

/// The mock behind its breaker and bulkhead, under the name that sagas call. `time` and `later` must outlive it.
std::shared_ptr<sagas::downstream> make_mock(mock_options temper, const runtime::clock& time, sagas::timer& later);

}  // namespace bv::processor
