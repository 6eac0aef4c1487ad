#include "actors/shared/processor/sim/simulated_service.hpp"

#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/simulation/playbook.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/processor/mock.hpp"

namespace bv::processor {
namespace {

class processor_double final : public sim::primary_double {
 public:
  processor_double(const mock_options& options, sagas::timer& later, const runtime::clock& time)
      : mock_(options, later, &time) {}

  void call(const sagas::service_request& request, sagas::service_handler answer) override {
    mock_.call(request, std::move(answer));
  }

  std::optional<error> rejection_of(const sagas::service_request& request) const override {
    instruction asked;
    const bool authorizes = decode(request.body, asked) &&
                            (asked.operation == operation::authorize || asked.operation == operation::open_page);
    if (!authorizes) return std::nullopt;
    return error{error_kind::conflict, "payment_declined", "the processor declined: simulated"};
  }

  sim::processor_books books() const override {
    const auto sum = mock_.totals();
    return {sum.held, sum.taken, sum.given_back};
  }

 private:
  mock mock_;
};

std::unique_ptr<sim::primary_double> make_double(const mock_options& options, sagas::timer& later,
                                                 const runtime::clock& time) {
  return std::make_unique<processor_double>(options, later, time);
}

std::vector<sim::mutant> processor_mutants() {
  return {
      {"late-authorization-holds",
       "An authorization that comes to the processor after its reversal holds the money for ever.", "money_conserved"},
  };
}

}  // namespace

const sim::primary_service& simulated_service() {
  static const sim::primary_service service{
      .name = service_name, .policy = mock_policy(), .make_double = make_double, .mutants = processor_mutants};
  return service;
}

}  // namespace bv::processor
