#include "tools/cli/bv/access_commands.hpp"

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdio>
#include <fstream>
#include <memory>
#include <system_error>

#include "protocols/access/crypto/json_members.hpp"
#include "protocols/access/keys/key_file.hpp"
#include "protocols/command_line/above_zero.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/admin_client.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/audit_commands.hpp"
#include "tools/cli/client/login.hpp"
#include "tools/cli/client/why_commands.hpp"

namespace bv::tools {
namespace {

using boost::json::object;

int exit_code_of(const std::string& command, const result<void>& done, bool as_json = false) {
  return done ? exit_done : tell_failure(command, done.error(), as_json);
}

/// Prints each line with its `{name}` filled in from the response, unless that is absent or empty.
void print_filled_lines(std::FILE* to, const char* lines, const object& response) {
  for (auto line : split(lines, '\n')) {
    const auto open = line.find('{');
    const auto size = line.find('}') - open;
    const auto* const member = response.if_contains(line.substr(open + 1, size - 1));
    const auto value = member && member->is_array() ? join(access::words_of(member), ", ") : access::text_of(member);
    if (!value.empty()) std::fprintf(to, "%s\n", line.replace(open, size + 1, value).c_str());
  }
}

/// A command that makes the node of this machine do an operation; its options are the operation's arguments.
class on_the_machine {
 public:
  /// `shown`: for people, the answer with each `{name}` filled in; a line whose name it has not is left out. Null: JSON.
  on_the_machine(CLI::App& to, const char* name, const char* about, invocation& call, const char* operation,
                 const char* shown)
      : app_(to.add_subcommand(name, about)) {
    kept_->node.of = call.of;
    app_->add_option("--data-dir", kept_->node.data_dir, "The node's data directory")
        ->excludes(app_->add_option(
            "--config", kept_->node.config_file,
            "The node's config file, instead of --data-dir; without either, the default config is used"));
    app_->add_flag("--json", kept_->json, "Print the result as JSON");
    app_->callback([=, kept = kept_, called = to.get_name() + " " + name, &call] {
      call.run = [=] { return exit_code_of(called, perform(*kept, operation, shown), kept->json); };
    });
  }

  CLI::Option* text(const char* option, const char* argument, const char* about) {
    return add<std::string>(option, argument, about);
  }
  CLI::Option* texts(const char* option, const char* argument, const char* about) {
    return add<std::vector<std::string>>(option, argument, about)->allow_extra_args(false);
  }
  CLI::Option* number(const char* option, const char* argument, const char* about) {
    return add<double>(option, argument, about);
  }
  CLI::Option* flag(const char* option, const char* argument, const char* about) {
    return app_->add_flag_callback(
        option, [kept = kept_, argument] { kept->arguments[argument] = true; }, about);
  }
  /// Like `shown`, but on standard error and also with JSON output.
  void warnings(const char* lines) { kept_->warnings = lines; }
  void tenant() { text("--tenant", "tenant", "The tenant; default: default"); }
  void who(const char* about) {
    text("who", "who", about)->required();
    flag("--principal", "principal", "Treat the argument as a principal even if it looks like an e-mail address");
    tenant();
  }

 private:
  struct asked {
    node_place node;
    bool json = false;
    object arguments;
    const char* warnings = nullptr;
  };

  template <class T>
  CLI::Option* add(const char* option, const char* argument, const char* about) {
    return app_->add_option_function<T>(
        option, [kept = kept_, argument](const T& said) { kept->arguments[argument] = boost::json::value_from(said); },
        about);
  }

  static result<void> perform(const asked& what, const char* operation, const char* shown) {
    BV_ASSIGN(const auto data_dir, data_dir_of(what.node));
    const auto said = ask_node(
        data_dir, operation, what.arguments, [](const object&) {}, std::chrono::seconds{60});
    if (!said && said.error().code == "no_such_operation")
      return failure(error_kind::invalid, "access_off",
                     "this node does not authenticate callers; the command requires [auth] mode = \"jwt\"");
    if (!said) return failure(said.error());
    if (what.warnings) print_filled_lines(stderr, what.warnings, *said);
    if (what.json || !shown)
      print_json(*said);
    else
      print_filled_lines(stdout, shown, *said);
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return {};
    return failure(error_kind::internal, "write_failed", std::generic_category().message(errno), "standard output");
  }

  CLI::App* const app_;
  const std::shared_ptr<asked> kept_ = std::make_shared<asked>();
};

void add_rights(CLI::App& access, invocation& call) {
  const auto file = std::make_shared<std::string>();
  auto* init = access.add_subcommand("init", "Create a key file; each node of a cluster needs a copy");
  init->add_option("file", *file, "The file to create, for use as [access] key_file")->required();
  init->callback(
      [file, &call] { call.run = [file] { return exit_code_of("access init", access::key_file::create(*file)); }; });

  on_the_machine invite(access, "invite",
                        "Create an account, such as the first admin, or add roles to one; prints a login link", call,
                        "access-invite", "user {id} can set up a login at this link within an hour:\n{link}");
  invite.text("email", "email", "The user's e-mail address")->required();
  invite.texts("--role", "roles", "A role, such as admin or staff; repeatable");
  invite.flag("--without-codes", "without_codes",
              "Remove the second factor of a user that has lost it and the recovery codes");
  invite.tenant();

  on_the_machine client(access, "client", "Register or re-register an OAuth client; prints its secret once", call,
                        "access-client",
                        "client_id:     {client_id}\nclient_secret: {client_secret}\nissuer:        {issuer}");
  client.text("id", "id", "The client ID: lowercase letters, digits and hyphens")->required();
  client.text("--name", "name", "The name shown to users");
  client.texts("--redirect", "redirects", "An allowed redirect URI after login or logout; repeatable");
  client.texts("--scope", "scopes", "A scope that the client may request, such as cart:read or '*:any'; repeatable");
  client.texts("--role", "roles", "A role of the client itself, for client credentials; repeatable");
  client.text("--secret-from", "secret_from", "Read the secret from file:PATH, env:NAME or vault:MOUNT/PATH#FIELD");
  client.flag("--public", "public", "A public client without a secret, such as a web page or an app");
  client.flag("--trusted", "trusted", "A first-party client: users are not asked for consent");
  client.flag("--device", "device", "Allow the device authorization flow");
  client.tenant();

  on_the_machine key(access, "key", "Create an API key; prints it once", call, "access-key", "{key}");
  key.who("The principal that the key acts as: a service name or a user");
  key.texts("--role", "roles", "A role of a service key; repeatable");
  key.texts("--scope", "scopes", "Limit the key to these scopes; default: all scopes of its roles");
  key.text("--name", "name", "A name that describes the key's purpose");
  key.number("--days", "days", "Validity in days; default: 90")->check(above_zero("a number of days, such as 30"));

  on_the_machine(access, "rotate", "Rotate the keys that sign tokens", call, "access-rotate",
                 "the new keys sign from {signs_from}")
      .flag("--now", "now", "Remove the old keys now, as after a leak; invalidates all access tokens");
}

void add_questions(CLI::App& access, invocation& call) {
  const auto asked = std::make_shared<why_options>();
  auto* why = add_client(
      access, "why", "Explain whether an action is permitted, and by which rule; exit code 1 if it is denied", call,
      [asked](rpc::node_client& node, const client_manner& how) { return run_why(node, *asked, how); });
  why->add_option("who", asked->who, "A principal, or a user's e-mail address")->required();
  why->add_option("entity", asked->entity, "TYPE/ID, such as cart/bob; or the word query")->required();
  why->add_option("action", asked->action, "A command, read, listen or notify; or the query's name")->required();
  why->add_option("input", asked->input, "The command's fields, as JSON");
  why->add_option("--roles", asked->roles, "Space-separated roles; default: the user's roles, otherwise customer");

  const auto table = std::make_shared<std::string>();
  add_client(access, "test",
             "Test the node's permissions against a table of expected decisions; exit code 1 if one differs", call,
             [table](rpc::node_client& node, const client_manner& how) { return run_access_test(node, *table, how); })
      ->add_option("file", *table, "CSV with the columns who, entity, action, expect; roles and input if needed")
      ->required();
}

void add_audit(CLI::App& app, invocation& call) {
  auto* audit = app.add_subcommand(
      "audit", "Export or verify the audit trail of denials, privileged actions, logins and permission changes");
  audit->require_subcommand(1);
  add_client(*audit, "export", "Print the audit trail as JSON lines", call, run_audit_export);
  const auto noted = std::make_shared<std::string>(), file = std::make_shared<std::string>();
  auto* verify = add_client(
      *audit, "verify", "Verify that no entry was changed, removed or reordered; exit code 1 if one was", call,
      [noted](rpc::node_client& node, const client_manner& how) { return run_audit_verify(node, *noted, how); });
  verify->add_option("file", *file, "An export; default: the node's own trail")->check(CLI::ExistingFile);
  verify->add_option("--hash", *noted, "A hash printed by an earlier run, which must occur in the trail");
  audit->callback([=, &call] {
    if (file->empty()) return;
    call.run = [=, as_json = verify->count("--json") > 0] {
      std::ifstream lines(*file, std::ios::binary);
      return exit_code_of("audit verify", run_audit_verify(lines, *noted, usual_manner(as_json)), as_json);
    };
  });
}

void add_privacy(CLI::App& app, invocation& call) {
  auto* privacy = app.add_subcommand("privacy", "Export or erase a user's personal data");
  privacy->require_subcommand(1);
  constexpr const char* who = "The e-mail address or principal of a user or guest";
  on_the_machine exporting(*privacy, "export", "Print all of a user's data as JSON", call, "privacy-export", nullptr);
  exporting.who(who);
  exporting.warnings(
      "warning: the export includes orders that the same browser placed as {otherEmails}; "
      "remove them if they belong to somebody else");
  on_the_machine erase(*privacy, "erase",
                       "Destroy a user's key, making their personal data permanently unreadable, including in backups",
                       call, "privacy-erase",
                       "{erased} is erased\n"
                       "also erased, as guests of the same person: {guests}\n"
                       "retained: {retained}\n"
                       "being erased in the background, by the connectors: {erasingConnectors}\n"
                       "not erased, because connectors have copied it: personal fields sent by {holdingConnectors}\n"
                       "not erased, because it was stored unencrypted: personal text in {unencrypted}\n"
                       "not erased, because it belongs to other users: the e-mail address in the data of {others}");
  erase.who(who);
  erase.warnings(
      "warning: the orders that the same browser placed as {otherEmails} are erased too\n"
      "warning: left open, without an address to ship to or write to: {leftOpen}");
  erase
      .flag("--yes", "yes",
            "Confirm the erasure, which is irreversible. It does not reach copies in brokers, webhooks or exports")
      ->required();
  erase.flag("--force", "force", "Erase even if a balance, an unshipped order or a return is open");
}

void add_login(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<login_options>();
  auto* login = app.add_subcommand("login", "Log in to a node, using a browser on any device");
  auto* url = login->add_option("url", asked->url, "The node's [access] url");
  login->add_option("--connect", asked->connect,
                    "The node's RPC HOST:PORT; later commands with the same --connect use this login");
  login->add_option("--tenant", asked->tenant, "Yours")->capture_default_str();
  login->add_option("--scope", asked->scope, "Limit the login to these space-separated scopes")->capture_default_str();
  login->add_option("--ca", asked->authority, "PEM file of the CA that issued the node's certificate");
  auto* print = login->add_flag("--print-token")
                    ->description("Print the access token of the current login, for example for curl")
                    ->excludes(url);
  const auto log_in_or_print = [=]() -> result<void> {
    const auto remark = usual_manner(false).remark;
    if (print->count() == 0 && asked->url.empty())
      return failure(error_kind::invalid, "bad_address", "specify the node's URL, as in bv login https://shop.example");
    if (print->count() == 0) return log_in(*asked, remark).map([&] { remark("logged in"); });
    BV_ASSIGN(const auto kept, login_for(std::nullopt));
    if (!kept) return failure(error_kind::not_found, "not_logged_in", "not logged in; run `bv login`");
    return std::puts(kept->token.c_str()), result<void>();
  };
  login->callback([=, &call] { call.run = [=] { return exit_code_of("login", log_in_or_print()); }; });
  app.add_subcommand("logout", "Log out and revoke the tokens")->callback([&call] {
    call.run = [] { return exit_code_of("logout", log_out()); };
  });
}

}  // namespace

void add_access_commands(CLI::App& app, invocation& call) {
  auto* access = app.add_subcommand("access", "Manage users, credentials and permissions");
  access->require_subcommand(1);
  add_rights(*access, call);
  add_questions(*access, call);
  add_audit(app, call);
  add_privacy(app, call);
  add_login(app, call);
}

}  // namespace bv::tools
