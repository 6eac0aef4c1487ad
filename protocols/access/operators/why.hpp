#pragma once

#include "protocols/access/callers/environment.hpp"
#include "protocols/edge/door/door.hpp"

namespace bv::access {

/// The query Why: the door is asked about somebody who is not there.
class why_query final : public runtime::query_handler {
 public:
  /// Before it is asked. `around` is null in auth mode dev. All must outlive its calls.
  void serve(const edge::door& door, const role_book& roles, const environment* around) {
    door_ = &door;
    roles_ = &roles;
    around_ = around;
    serving_ = true;
  }

  const schema::query_contract& contract() const override;
  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override;

 private:
  const edge::door* door_ = nullptr;
  const role_book* roles_ = nullptr;
  const environment* around_ = nullptr;
  std::atomic<bool> serving_{false};
};

}  // namespace bv::access
