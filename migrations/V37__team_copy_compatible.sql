-- The region's copy of the team's names and roles. With it, a node that starts while the arbiters
-- are away still refuses the door phones of a removed member.
CREATE TABLE team_copy (
    only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    team jsonb NOT NULL
);
