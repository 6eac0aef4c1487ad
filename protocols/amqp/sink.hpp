#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "protocols/amqp/broker.hpp"
#include "protocols/connector/registry.hpp"

namespace bv::amqp {

inline constexpr std::size_t unconfirmed_messages_max = 4096;

/// The connector `[amqp.out.NAME]`. Each of its sinks has one connection and one thread.
connector::outgoing_declaration outgoing_connector(std::shared_ptr<broker> target, const std::string& name);

}  // namespace bv::amqp
