//! Parts that pages of several folders show.

pub(crate) mod chosen_seats;
pub(crate) mod concert_head;
pub(crate) mod controls;
pub(crate) mod day_chart;
pub(crate) mod demand;
pub(crate) mod mail_notice;
pub(crate) mod refused_form;
pub(crate) mod takings;
