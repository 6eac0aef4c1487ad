#pragma once

#include <string>

#include "runtime/query.hpp"
#include "tests/protocols/rest/contracts/coupon_search.hpp"

namespace bv::rest::test {

/// Answers with the ids "c1" … as many as `limit`, and with who asked.
class find_coupons final : public runtime::query_handler {
 public:
  const schema::query_contract& contract() const override {
    return contract_of(bv::test::coupon_search::find_coupons{});
  }
  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view) const override {
    bv::test::coupon_search::find_coupons asked;
    BV_TRY(decode(parameters, asked));
    if (asked.min_percent == 13) return failure(error_kind::unavailable, "rebuilding", "the view is being rebuilt");
    bv::test::coupon_search::coupon_page page;
    for (std::uint32_t i = 1; i <= asked.limit; ++i) page.ids.push_back("c" + std::to_string(i));
    page.asked_by = from.principal;
    return encode(page);
  }
};

class print_coupon final : public runtime::query_handler {
 public:
  const schema::query_contract& contract() const override {
    return contract_of(bv::test::coupon_search::print_coupon{});
  }
  result<bytes> answer(bytes_view parameters, const runtime::asking&, std::string_view) const override {
    bv::test::coupon_search::print_coupon asked;
    BV_TRY(decode(parameters, asked));
    return encode(
        bv::test::coupon_search::printed_coupon{"image/x-coupon", std::string("\0\xFF coupon ", 10) + asked.id});
  }
};

}  // namespace bv::rest::test
