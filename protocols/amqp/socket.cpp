#include "protocols/amqp/socket.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

#include "protocols/http_client/authorities.hpp"

namespace bv::amqp {
namespace {

constexpr std::size_t write_size_bytes_max = std::size_t{1} << 20;

tl::unexpected<error> unreachable_because(const std::string& cause) {
  return failure(error_kind::unavailable, "amqp_unreachable", "cannot connect: " + cause);
}

tl::unexpected<error> lost_because(int number) {
  return failure(error_kind::unavailable, "amqp_connection_lost",
                 number == 0 ? "the broker closed the connection" : std::generic_category().message(number));
}

result<void> await_socket(const poller& waiter, int descriptor, short events, instant deadline) {
  while (!waiter.stopping() && steady_now() < deadline)
    if (waiter.wait({{descriptor, events, 0}}, deadline)) return {};
  return unreachable_because("timed out");
}

result<std::unique_ptr<broker_socket>> connect_to(const addrinfo& address, const poller& waiter, instant deadline) {
  const int descriptor = ::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return unreachable_because(std::generic_category().message(errno));
  auto opened = std::make_unique<broker_socket>(descriptor);
  const int enabled = 1;
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
  int number = ::connect(descriptor, address.ai_addr, address.ai_addrlen) == 0 ? 0 : errno;
  if (number == EINPROGRESS) {
    BV_TRY(await_socket(waiter, descriptor, POLLOUT, deadline));
    socklen_t size = sizeof number;
    ::getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &number, &size);
  }
  if (number != 0) return unreachable_because(std::generic_category().message(number));
  return opened;
}

result<std::size_t> plaintext_outcome(ssize_t returned) {
  if (returned > 0) return static_cast<std::size_t>(returned);
  if (returned < 0 && (errno == EAGAIN || errno == EINTR)) return 0;
  return lost_because(returned == 0 ? 0 : errno);
}

/// OpenSSL writes without MSG_NOSIGNAL.
void block_sigpipe_on_this_thread() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

}  // namespace

result<openssl::session> tls_session(const settings& config, const std::string& host) {
  BV_ASSIGN(auto session, http_client::authorities(config.authority).session_with(host));
  SSL_set_mode(session.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_set_options(session.get(), SSL_OP_IGNORE_UNEXPECTED_EOF);  // frames carry their own lengths
  if (config.certificate.empty()) return session;
  // This context only reads and checks the files.
  BV_ASSIGN(const auto identity, openssl::new_context(openssl::role::client));
  BV_TRY(openssl::use_certificate(*identity, config.certificate, config.key));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(identity.get(), static_cast<void*>(&chain));
  if (SSL_use_cert_and_key(session.get(), SSL_CTX_get0_certificate(identity.get()),
                           SSL_CTX_get0_privatekey(identity.get()), chain, 1) != 1)
    return failure(error_kind::invalid, "certificate_unreadable", config.certificate + ": " + openssl::last_words(),
                   config.certificate);
  return session;
}

result<std::unique_ptr<broker_socket>> broker_socket::open(const settings& config, const config::listen_address& broker,
                                                           const poller& waiter) {
  const addrinfo wanted{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int number = ::getaddrinfo(broker.host.c_str(), std::to_string(broker.port).c_str(), &wanted, &found))
    return unreachable_because(::gai_strerror(number));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> addresses(found, ::freeaddrinfo);
  auto opened = connect_to(*found, waiter, steady_now() + config.timeout);
  for (const auto* next = found->ai_next; next && !opened; next = next->ai_next)
    opened = connect_to(*next, waiter, steady_now() + config.timeout);
  if (!opened || !config.tls) return opened;
  BV_ASSIGN((*opened)->tls_, tls_session(config, broker.host));
  BV_TRY((*opened)->start_tls(waiter, steady_now() + config.timeout));
  return opened;
}

broker_socket::~broker_socket() { ::close(descriptor_); }

result<void> broker_socket::start_tls(const poller& waiter, instant deadline) {
  block_sigpipe_on_this_thread();
  SSL_set_fd(tls_.get(), descriptor_);
  for (;;) {
    ERR_clear_error();
    const int returned = SSL_connect(tls_.get());
    if (returned == 1) return {};
    if (const auto outcome = tls_outcome(returned); !outcome)
      return failure(error_kind::unavailable, "tls_failed", "the TLS handshake failed: " + outcome.error().message);
    BV_TRY(await_socket(waiter, descriptor_, SSL_want_write(tls_.get()) ? POLLOUT : POLLIN, deadline));
  }
}

result<std::size_t> broker_socket::tls_outcome(int returned) const {
  if (returned > 0) return static_cast<std::size_t>(returned);
  const int number = errno;
  switch (SSL_get_error(tls_.get(), returned)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE: return 0;
    case SSL_ERROR_ZERO_RETURN: return lost_because(0);
    case SSL_ERROR_SYSCALL: return lost_because(number);
    default: break;
  }
  const auto verification = SSL_get_verify_result(tls_.get());
  return failure(error_kind::unavailable, "tls_failed",
                 verification == X509_V_OK ? openssl::last_words() : X509_verify_cert_error_string(verification));
}

result<std::size_t> broker_socket::read(std::span<char> buffer) {
  if (!tls_) return plaintext_outcome(::recv(descriptor_, buffer.data(), buffer.size(), 0));
  ERR_clear_error();
  return tls_outcome(SSL_read(tls_.get(), buffer.data(), static_cast<int>(buffer.size())));
}

result<std::size_t> broker_socket::write(std::string_view bytes) {
  const auto size = std::min(bytes.size(), write_size_bytes_max);
  if (!tls_) return plaintext_outcome(::send(descriptor_, bytes.data(), size, MSG_NOSIGNAL));
  ERR_clear_error();
  return tls_outcome(SSL_write(tls_.get(), bytes.data(), static_cast<int>(size)));
}

}  // namespace bv::amqp
