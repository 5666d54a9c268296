"""The sans-I/O core: all client logic, with no sockets, threads or clocks."""
