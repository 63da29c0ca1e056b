### The seller, and the description of a concert.
