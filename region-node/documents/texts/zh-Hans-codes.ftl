### Codes and the box office.
