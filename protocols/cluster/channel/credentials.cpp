#include "protocols/cluster/channel/credentials.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <utility>

namespace bv::cluster {
namespace {

tl::unexpected<error> unusable(const char* code, const std::string& file, const std::string& why) {
  return failure(error_kind::invalid, code, file + ": " + why, file);
}

/// Whether the own certificate would be believed by a node with the same authority.
result<void> check_own(SSL_CTX& context, const certificate_files& files) {
  X509_STORE_CTX* const check = X509_STORE_CTX_new();
  STACK_OF(X509)* others = nullptr;
  SSL_CTX_get0_chain_certs(&context, &others);
  bool good =
      check &&
      X509_STORE_CTX_init(check, SSL_CTX_get_cert_store(&context), SSL_CTX_get0_certificate(&context), others) == 1 &&
      X509_STORE_CTX_set_purpose(check, X509_PURPOSE_SSL_CLIENT) == 1;
  good = good && X509_verify_cert(check) == 1;
  const int why = check ? X509_STORE_CTX_get_error(check) : X509_V_ERR_UNSPECIFIED;
  X509_STORE_CTX_free(check);
  ERR_clear_error();
  if (good) return {};
  const auto error = certificate_problem(why);
  return unusable(error.code.c_str(), files.certificate, error.message);
}

result<openssl::context> make_context(const certificate_files& files) {
  BV_ASSIGN(auto made, openssl::new_context(openssl::role::cluster_node));
  BV_TRY(openssl::read_certificate(files.authority));
  if (SSL_CTX_load_verify_file(made.get(), files.authority.c_str()) != 1)
    return unusable("certificate_unreadable", files.authority, openssl::last_words());
  BV_TRY(openssl::use_certificate(*made, files.certificate, files.key));
  BV_TRY(check_own(*made, files));
  return made;
}

}  // namespace

error certificate_problem(long verify_error) {
  const char* code = "certificate_not_trusted";
  if (verify_error == X509_V_ERR_CERT_HAS_EXPIRED) code = "certificate_expired";
  if (verify_error == X509_V_ERR_CERT_NOT_YET_VALID) code = "certificate_not_yet_valid";
  return {error_kind::unauthenticated, code,
          std::string("the certificate is not accepted: ") + X509_verify_cert_error_string(verify_error)};
}

result<void> check_certificate(const certificate_facts& facts, const std::string& name, std::string_view role) {
  if (facts.role != role)
    return failure(error_kind::unauthenticated, "certificate_role_mismatch",
                   "the certificate is for role '" + facts.role + "', but " +
                       (role == node_role ? "a node" : "a link between regions") + " needs the role '" +
                       std::string(role) + "'");
  if (!facts.names_node(name))
    return failure(error_kind::unauthenticated, "certificate_name_mismatch",
                   "the certificate of '" + facts.subject + "' is not for a node called '" + name + "'");
  return {};
}

result<credentials> credentials::load(const certificate_files& files) {
  credentials loaded;
  loaded.files_ = files;
  loaded.watched_ = tls::watched_files({files.certificate, files.key, files.authority});
  BV_ASSIGN(loaded.context_, make_context(files));
  loaded.own_ = facts_of(*SSL_CTX_get0_certificate(loaded.context_.get()));
  return loaded;
}

result<void> credentials::require_name(const std::string& name) {
  if (auto checked = check_certificate(own_, name, files_.role); !checked) {
    checked.error().context = files_.certificate;
    return checked;
  }
  name_ = name;
  return {};
}

result<bool> credentials::refresh(instant now, milliseconds at_least) {
  if (!watched_.changed(now, at_least)) return false;
  BV_ASSIGN(auto loaded, load(files_));
  BV_TRY(loaded.require_name(name_));
  context_ = std::move(loaded.context_);
  own_ = std::move(loaded.own_);
  return true;
}

}  // namespace bv::cluster
