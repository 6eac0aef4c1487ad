// POST /auth/keys: a person makes an API key, by the form on his page or by JSON. It is no command of a contract, since
// its answer is a secret that is kept nowhere.
#include "protocols/access/callers/api_keys.hpp"
#include "protocols/access/pages/pages.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/identity/contracts/apikey.hpp"

namespace bv::access {
namespace {

result<key_wish> read_key_wish(const http::request& asked, const edge::caller& who) {
  if (!who.principal().starts_with(person_prefix) || who.acts_for_another() || who.is().shown == edge::proof::key)
    return failure(error_kind::forbidden, "forbidden", "to create a key, log in here directly or use `bv access key`");
  key_wish wish{who.tenant(), who.principal(), {}, {}};
  wish.client = who.is().client;
  if (!http::is_json(asked.headers.get("Content-Type"))) {
    BV_ASSIGN(const auto said, form_fields::parse(asked.body));
    wish.name = said["name"];
    wish.scopes = split(said["scopes"], ' ');
  } else if (const auto said =
                 asked.body.size() <= form_fields::size_bytes_max ? parse_object(asked.body) : std::nullopt) {
    wish.name = text_in(*said, "name");
    wish.scopes = words_in(*said, "scopes");
    if (said->contains("days")) wish.days = number_in(*said, "days").value_or(0);
  } else {
    return failure(error_kind::invalid, "malformed_json",
                   R"(send {"name": "…", "scopes": ["person:read"], "days": 90})");
  }
  if (!edge::covers(who.scopes(), wish.scopes))
    return failure(error_kind::forbidden, "scope_missing", "a key cannot have a scope that its creator lacks",
                   "scopes");
  return wish;
}

/// An account recovery revokes the keys that exist when it ends the sessions. A key whose creation overlaps with that
/// could be missed, so the creator's credential is checked again afterwards.
result<json::object> make_key_as(const environment& around, const edge::guard& door, const edge::caller& who,
                                 const key_wish& wish) {
  BV_ASSIGN(auto made, make_api_key(around, wish, wish.owner));
  const auto still_valid = door.callers().check_time(who);
  if (still_valid) return made;
  BV_TRY(around.kept.tell<identity::apikey::contract>(wish.tenant, text_in(made, "id"), identity::apikey::revoke{},
                                                      wish.owner));
  return failure(still_valid.error());
}

class key_endpoint final : public http::endpoint {
 public:
  key_endpoint(const environment& around, const edge::guard& door, edge::worker_pool& waiting)
      : around_(around), door_(door), waiting_(waiting) {}
  std::string_view media_type() const override { return {}; }

  void serve(const http::call& call) const override {
    const auto& who = call.answer.who();
    const auto wish =
        door_.allow(who, edge::element::key_making()).and_then([&] { return read_key_wish(call.asked, who); });
    http::answer_from_worker(
        waiting_, call.answer,
        [this, who, wish, by_form = !http::is_json(call.asked.headers.get("Content-Type"))]() -> result<response> {
          const auto made = wish.and_then([&](const key_wish& it) { return make_key_as(around_, door_, who, it); });
          if (!by_form) return made.map([](const json::object& it) { return private_json(it, 201); });
          const auto back = html::of(R"(<p><a href="/auth/account">Go back</a></p>)");
          if (!made) return page("That did not work", complaint(made.error().message) + back, 400);
          return page("Your key", html::of("<p>Copy it now. It will not be shown again.</p><p><code>{}</code></p>",
                                           {text_in(*made, "key")}) +
                                      back);
        });
  }

 private:
  const environment& around_;
  const edge::guard& door_;
  edge::worker_pool& waiting_;
};

}  // namespace

void add_key_making(site& to, const environment& around, const edge::guard& door, edge::worker_pool& waiting) {
  to.other(method::post, "/auth/keys", std::make_unique<key_endpoint>(around, door, waiting));
}

}  // namespace bv::access
