#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protocols/access/callers/environment.hpp"
#include "protocols/admin/operation.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/personal/stored_data.hpp"

namespace bv::access {

/// The arguments of an export or erasure, and the node that it runs on.
struct privacy_request {
  const environment& around;
  edge::stored_data& entities;  ///< returns personal fields as they are stored
  runtime::event_log& log;      ///< likewise
  const edge::door& door;
  const admin::running& progress;
  std::string tenant;
  std::string who;  ///< an e-mail address or a principal
  bool is_principal = false;
};

struct subject_entity {
  entity_key key;
  const schema::aggregate_contract* contract = nullptr;
  bytes state;  ///< as it is stored
};

/// The person that an export or erasure is about. One person may have used many principals.
struct data_subject {
  std::string principal;            ///< the account, or else one of the guests
  std::vector<std::string> guests;  ///< the further principals
  /// Principals that entered the same e-mail address but belong to another person, such as the buyer of a gift.
  std::vector<std::string> others;
  /// Further addresses that the guests entered. They may belong to another person who used the same browser.
  std::vector<std::string> other_emails;
  std::vector<subject_entity> entities;

  /// `principal` and `guests`.
  [[nodiscard]] std::vector<std::string> principals() const;
};

/// Finds the account, the guests that logged in to it, and the guests that entered its e-mail address. Reads the whole
/// log twice. Errors: `person_unknown` if nothing is stored under that name, `bad_user_id`, `cancelled`; those of
/// records.
result<data_subject> find_data_subject(const privacy_request& request);

/// Whether the text is a ciphertext under the key of one of the principals.
bool is_sealed_for_any(const privacy_request& request, const std::vector<std::string>& principals,
                       std::string_view text);

/// Visits the events that the person caused in entities that they do not own, as stored and in each entity's order.
/// Reads the whole log and keeps none of it, because the events may contain pictures. Errors: `cancelled`, `visit`'s.
result<void> visit_contributions(const privacy_request& request, const data_subject& subject,
                                 const std::function<result<void>(const runtime::logged_event&)>& visit);

/// Visits all events of the entity in order, until `visit` fails.
result<void> visit_entity_history(runtime::event_log& log, const entity_key& entity,
                                  const std::function<result<void>(const runtime::logged_event&)>& visit);

}  // namespace bv::access
