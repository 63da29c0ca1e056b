### Price categories and fees.
