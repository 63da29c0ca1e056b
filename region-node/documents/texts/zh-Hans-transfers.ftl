### Transfers and the terms of returns.
