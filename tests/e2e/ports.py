"""Ports for those who can't be told to take any: the nodes of a cluster must know each other's before the first one runs."""
import socket

_kept: list[socket.socket] = []  # until the process ends


def free_ports(count: int) -> list[int]:
    """So many ports of 127.0.0.1 that nobody else is given, as long as this process lives.

    Each is held by a socket that is bound and does not listen (tools/server/processes/reserved_port.hpp): a node can listen there, again and again.
    """
    taken = [socket.socket() for _ in range(count)]
    for one in taken:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        one.bind(("127.0.0.1", 0))
    _kept.extend(taken)
    return [one.getsockname()[1] for one in taken]
