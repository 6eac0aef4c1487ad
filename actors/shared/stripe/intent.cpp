#include "actors/shared/stripe/intent.hpp"

#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/shared/processor/contracts/payment_processor.hpp"

namespace bv::stripe {
namespace {

intent::stage stage_of(std::string_view status) {
  if (status == "requires_capture") return intent::stage::held;
  if (status == "succeeded") return intent::stage::taken;
  return status == "canceled" ? intent::stage::canceled : intent::stage::unconfirmed;
}

}  // namespace

std::string payment_name::digest() const { return to_hex(sha256(shop + "/" + tenant + "/" + purpose + "/" + id)); }

bool payment_name::is_top_up() const { return purpose == to_string(processor::purpose::top_up); }

fields payment_name::metadata() const {
  return {{"metadata[" + std::string(digest_field) + "]", digest()},
          {"metadata[bv_shop]", shop},
          {"metadata[bv_tenant]", tenant},
          {"metadata[bv_purpose]", purpose},
          {"metadata[bv_id]", id}};
}

intent intent_of(const object& told) {
  using access::text_in;
  intent read{text_in(told, "id"), text_in(told, "currency"), stage_of(text_in(told, "status"))};
  if (const auto* const notes = access::object_in(told, "metadata"); notes && notes->contains(digest_field))
    read.made_for = {text_in(*notes, "bv_shop"), text_in(*notes, "bv_tenant"), text_in(*notes, "bv_purpose"),
                     text_in(*notes, "bv_id")};
  if (read.at == intent::stage::held) read.held = integer_in(told, "amount_capturable");
  if (read.at != intent::stage::taken) return read;
  read.taken = integer_in(told, "amount_received");
  if (const auto* const charge = access::object_in(told, "latest_charge")) {
    read.refunded = integer_in(*charge, "amount_refunded");
    read.ever_disputed = access::truth_in(*charge, "disputed");
    if (const auto* const transaction = access::object_in(*charge, "balance_transaction")) {
      read.fee_currency = text_in(*transaction, "currency");
      read.fee = integer_in(*transaction, "fee");
    }
  }
  return read;
}

result<intent> read_intent(session& stripe, const std::string& id) {
  return stripe.get(path_of("payment_intents", id), {{"expand[]", "latest_charge"}}).map(intent_of);
}

}  // namespace bv::stripe
