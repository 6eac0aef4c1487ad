#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <memory>

#include "actors/shared/card_provider/adapter.hpp"
#include "actors/shared/card_provider/key_status.hpp"

namespace bv::soap {

/// A SOAP gateway as the payment provider. Null unless `[soap]` is enabled. `time` and `later` must outlive it.
std::unique_ptr<card_provider::adapter> make_provider(const config::values& config, const runtime::clock& time,
                                                      sagas::timer& later,
                                                      card_provider::key_status::listener on_key_problem);

}  // namespace bv::soap
