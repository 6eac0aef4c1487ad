#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "runtime/log/projection.hpp"
#include "runtime/query.hpp"

namespace bv::common {

using view_handle = std::shared_ptr<const runtime::projection_view>;

/// A query as a plain function of its parameters, the caller and the table.
template <class Query, class Answer>
class query_of final : public runtime::query_handler {
 public:
  using function = std::function<result<Answer>(const Query&, const runtime::asking&, std::string_view tenant,
                                                const runtime::projection_view&)>;
  query_of(view_handle view, function ask) : view_(std::move(view)), ask_(std::move(ask)) {}

  const schema::query_contract& contract() const override { return contract_of(Query{}); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    Query query;
    BV_TRY(decode(parameters, query));  // these three are generated beside Query and Answer
    BV_TRY(validate(query));
    const auto status = view_->status();
    if (!from.accepts_stale) BV_TRY(check_running(status));
    BV_ASSIGN(auto found, ask_(query, from, tenant, *view_));
    if constexpr (requires { found.lag; }) found.lag = status.events_behind;
    return encode(found);
  }

 private:
  view_handle view_;
  function ask_;
};

}  // namespace bv::common
