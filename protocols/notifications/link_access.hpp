#pragma once

#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/door/checks.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/smtp/mail.hpp"

namespace bv::notifications {

/// Makes the link in an e-mail work in any browser, by adding a token that can read the entity that the e-mail is about.
/// The token is added when the e-mail is sent, so it is neither stored nor shown to staff. It is in the URL's fragment,
/// which browsers do not send to servers.
///
/// Threads: any that may wait.
class link_access {
 public:
  /// `entities` must outlive it.
  link_access(runtime::gateway& entities, edge::contract_book contracts, const edge::checks& checks)
      : entities_(entities), contracts_(std::move(contracts)), make_token_(checks.link_token) {}

  /// Leaves `mail` unchanged in auth mode dev, and if the recipient does not own the entity. Errors: those of a view.
  [[nodiscard]] result<void> add_token(std::string_view tenant, const letter::state& notification,
                                       smtp::letter& mail) const;

 private:
  runtime::gateway& entities_;
  const edge::contract_book contracts_;
  const decltype(edge::checks::link_token) make_token_;
};

}  // namespace bv::notifications
